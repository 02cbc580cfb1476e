package io.omnirelay.agent.consul;

import io.meshkit.api.internal.Quantities;
import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.agent.consul.http.ConsulResponse;
import io.omnirelay.agent.consul.http.Request;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Answers reads in the way of Consul's blocking queries. A request with the index of the current answer waits until
 * the answer changes or its time is up. Thread-safe.
 */
final class BlockingQueries {
    static final int OPEN_MAX = 1024;

    private static final Duration WAIT_DEFAULT = Duration.ofMinutes(5);
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    /** How often a waiting query looks whether its client is still there, and whether the answer needs a refresh. */
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Reads the current answer. */
    interface Source<T> {
        Indexed<T> read() throws InterruptedException;

        /** Returns the only service on which the answer depends, or {@link RegistryCache#ALL}. */
        default String service() {
            return RegistryCache.ALL;
        }
    }

    private final ConsulCatalog catalog;
    private final Changes changes;
    private final Semaphore open = new Semaphore(OPEN_MAX);

    /** A change can end all queries at once, and each answer can take many megabytes. */
    private final Semaphore rendering = new Semaphore(2);

    private volatile boolean stopping;

    BlockingQueries(ConsulCatalog catalog, Changes changes) {
        this.catalog = catalog;
        this.changes = changes;
    }

    <T> ConsulResponse answer(Request request, Source<T> source, Function<Indexed<T>, ConsulResponse> render)
            throws InterruptedException {
        String index = request.value("index");
        if (!index.matches("\\d{0,20}")) {
            throw ApiException.invalid("The parameter index must be a whole number.");
        }
        Duration wait = GoDuration.parse("wait", request.value("wait"));
        Duration maxStale = GoDuration.parse("max_stale", request.value("max_stale"));
        Indexed<T> answer = source.read();
        // Any other index is answered at once. A higher one comes from another agent, and says nothing about this one.
        if (index.equals(String.valueOf(answer.index()))) {
            answer = awaitChange(request, source, answer.index(), wait.isZero() ? WAIT_DEFAULT : wait);
        }
        Duration staleness = catalog.staleness();
        if (request.has("consistent") ? !staleness.isZero() : !maxStale.isZero() && staleness.compareTo(maxStale) > 0) {
            throw new ApiException(
                    500,
                    "The agent's cached data has been stale for " + Quantities.format(staleness)
                            + ", which the request's consistent or max_stale parameter does not allow. Retry later, or"
                            + " omit the parameter.");
        }
        rendering.acquire();
        try {
            ConsulResponse reply = render.apply(answer)
                    .with("X-Consul-Index", stopping ? 1 : answer.index())
                    .with("X-Consul-KnownLeader", staleness.isZero())
                    .with("X-Consul-LastContact", staleness.toMillis());
            return request.has("cached") ? reply.with("X-Cache", "HIT").with("Age", staleness.toSeconds()) : reply;
        } finally {
            rendering.release();
        }
    }

    private <T> Indexed<T> awaitChange(Request request, Source<T> source, long index, Duration wait)
            throws InterruptedException {
        if (!open.tryAcquire()) {
            throw new ApiException(
                    429, "This agent has reached its limit of " + OPEN_MAX + " blocking queries. Retry later.");
        }
        try {
            long endNanos = System.nanoTime() + Math.min(wait.toNanos(), WAIT_MAX.toNanos());
            while (true) {
                long seen = catalog.lastChange(source.service());
                Indexed<T> answer = source.read();
                long remainingNanos = endNanos - System.nanoTime();
                if (answer.index() != index
                        || remainingNanos <= 0
                        || stopping
                        || !request.isConnected().getAsBoolean()) {
                    return answer;
                }
                changes.await(
                        () -> stopping || catalog.lastChange(source.service()) != seen,
                        Math.min(remainingNanos, POLL_NANOS));
            }
        } finally {
            open.release();
        }
    }

    /**
     * Ends all queries with the lowest index. If Consul takes over the port, a client that still had one of this
     * agent's high indexes would see no change until its wait ends.
     */
    void stop() {
        changes.signal(_ -> stopping = true);
    }
}
