package io.meshkit.server.security.jwt;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.nimbusds.jose.jwk.JWK;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cache of the JWT issuer's public keys, which a background thread refreshes periodically. A token with an unknown
 * key triggers an earlier fetch, but at most once per {@link #REFETCH_INTERVAL_MS_MIN}, so that forged tokens cannot
 * flood the issuer. While fetching fails, the last keys stay valid for a bounded time. Thread-safe.
 *
 * <p>Nimbus's caching key source is not used, because its intervals cannot change while the node runs.
 */
public final class JwtKeys implements AutoCloseable {
    /** The minimum time from the start of one fetch until a token with an unknown key may trigger another. */
    static final long REFETCH_INTERVAL_MS_MIN = 10_000;
    /** The longest pause after a failed fetch. */
    static final long FAILED_PAUSE_MS = 10_000;

    /** How often the refresh interval, which may change, is read again. */
    private static final long POLL_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(JwtKeys.class);

    private final String issuer;
    private final Source source;
    private final Supplier<Limits> limits;
    private final Counter successfulFetches;
    private final Counter failedFetches;
    private final Thread thread;
    private volatile boolean hasFetched;
    private volatile List<JWK> keys = List.of();
    private volatile long fetchedNanos;
    private volatile long lastAttemptNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(REFETCH_INTERVAL_MS_MIN);
    private volatile boolean closed;
    private @Nullable CompletableFuture<Void> requestedFetch;

    /** Where the keys come from. */
    @FunctionalInterface
    public interface Source {
        /** Returns at least one public key that can verify signatures. */
        List<JWK> fetch() throws IOException, InterruptedException;
    }

    /**
     * The timing of key refreshes.
     *
     * @param refreshIntervalMs the time between two fetches
     * @param staleMaxMs how long the last keys stay valid while fetching fails; 0 means indefinitely
     */
    public record Limits(long refreshIntervalMs, long staleMaxMs) {}

    /** @param issuer the issuer's name in metrics and logs */
    public JwtKeys(String issuer, Source source, Supplier<Limits> limits, MetricRegistry metrics) {
        String label = "{issuer=\"" + issuer + "\"";
        this.issuer = issuer;
        this.source = source;
        this.limits = limits;
        this.successfulFetches = metrics.counter("meshkit_jwt_keys_fetched_total" + label + ",result=\"ok\"}");
        this.failedFetches = metrics.counter("meshkit_jwt_keys_fetched_total" + label + ",result=\"failed\"}");
        metrics.gauge("meshkit_jwt_keys" + label + "}", () ->
                (Gauge<Integer>) () -> current().size());
        metrics.gauge("meshkit_jwt_keys_age_seconds" + label + "}", () ->
                (Gauge<Long>) () -> TimeUnit.NANOSECONDS.toSeconds(ageNanos()));
        this.thread = Thread.ofPlatform().name("jwt-keys").daemon().unstarted(this::run);
    }

    /**
     * Starts the refresh thread.
     *
     * @param fetchFirst whether to fetch the keys first, synchronously
     * @throws IOException if that fetch fails
     */
    public JwtKeys start(boolean fetchFirst) throws IOException, InterruptedException {
        if (fetchFirst) {
            fetch();
        }
        thread.start();
        return this;
    }

    /** Uses keys that were fetched before a restart, until a fetch succeeds or they are too old. */
    void restore(List<JWK> savedKeys, long ageMs) {
        fetchedNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(ageMs);
        keys = savedKeys;
    }

    /** Returns the currently valid keys. The same list instance is returned until they change. */
    List<JWK> current() {
        long staleMaxMs = limits.get().staleMaxMs();
        return staleMaxMs > 0 && ageNanos() > TimeUnit.MILLISECONDS.toNanos(staleMaxMs) ? List.of() : keys;
    }

    private long ageNanos() {
        return keys.isEmpty() ? 0 : System.nanoTime() - fetchedNanos;
    }

    /** Requests an early fetch, because a key was not found. Never blocks. */
    synchronized void requestFetch() {
        boolean isTooSoon =
                System.nanoTime() - lastAttemptNanos < TimeUnit.MILLISECONDS.toNanos(REFETCH_INTERVAL_MS_MIN);
        if (requestedFetch == null && !isTooSoon) {
            requestedFetch = new CompletableFuture<>();
            notifyAll();
        }
    }

    /** Waits for a requested fetch. Returns true if there was one and it finished in time. */
    public boolean awaitRequestedFetch(long ms) {
        CompletableFuture<Void> pendingFetch;
        synchronized (this) {
            pendingFetch = requestedFetch;
        }
        if (pendingFetch == null) {
            return false;
        }
        try {
            pendingFetch.get(ms, TimeUnit.MILLISECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    private void run() {
        try {
            boolean ok = hasFetched || tryFetch();
            while (!closed) {
                long pauseMax = ok ? Long.MAX_VALUE : FAILED_PAUSE_MS;
                awaitNextFetch(() -> Math.min(pauseMax, limits.get().refreshIntervalMs()));
                ok = tryFetch();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // close() interrupted the thread
        }
    }

    /** Waits for the given interval, which is read again every second, or until a fetch is requested. */
    private synchronized void awaitNextFetch(LongSupplier ms) throws InterruptedException {
        long waitStartNanos = System.nanoTime();
        while (requestedFetch == null) {
            long remainingMs = ms.getAsLong() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - waitStartNanos);
            if (remainingMs <= 0) {
                return;
            }
            wait(Math.min(remainingMs, POLL_MS));
        }
    }

    private boolean tryFetch() throws InterruptedException {
        try {
            fetch();
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "Failed to fetch the keys of the issuer {}; keeping {} cached keys: {}. Will retry; JWTs"
                            + " signed with any other key are refused meanwhile. If this repeats, check"
                            + " its settings issuer, jwks-ca, jwks-url and jwks-file",
                    issuer,
                    current().size(),
                    e.toString());
            return false;
        } finally {
            synchronized (this) {
                if (requestedFetch != null) {
                    requestedFetch.complete(null);
                    requestedFetch = null;
                }
            }
        }
    }

    private void fetch() throws IOException, InterruptedException {
        lastAttemptNanos = System.nanoTime();
        List<JWK> fetchedKeys;
        try {
            fetchedKeys = List.copyOf(source.fetch());
        } catch (IOException | RuntimeException e) {
            if (e instanceof JwksSource.NoUsableKeyException) {
                keys = List.of();
            }
            failedFetches.inc();
            throw e;
        }
        fetchedNanos = lastAttemptNanos;
        hasFetched = true;
        if (!fetchedKeys.equals(keys)) {
            keys = fetchedKeys;
            LOG.info("Loaded {} keys of the issuer {}", fetchedKeys.size(), issuer);
        }
        successfulFetches.inc();
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        thread.interrupt();
        thread.join(TimeUnit.SECONDS.toMillis(5));
    }
}
