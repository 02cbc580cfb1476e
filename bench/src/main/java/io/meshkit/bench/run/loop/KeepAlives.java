package io.meshkit.bench.run.loop;

import io.meshkit.bench.systems.AsyncOperation;
import io.meshkit.bench.systems.LeaseDriver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The operation of the keep-alive workload, which renews a set of leases in turn, one in each call. */
final class KeepAlives implements AsyncOperation, AutoCloseable {
    /** Few enough that none expires at one call per second. */
    private static final int LEASES = 16;

    private static final Duration TTL = Duration.ofSeconds(60);
    private static final long TIMEOUT_SECONDS = 30;

    private final List<LeaseDriver.Lease> leases = new CopyOnWriteArrayList<>();

    void grantLeases(LeaseDriver driver) {
        awaitAll(Stream.generate(() -> driver.grantLease(TTL).thenAccept(leases::add))
                .limit(LEASES));
    }

    @Override
    public CompletableFuture<Integer> start(long sequence) {
        return leases.get((int) (sequence % LEASES)).keepAlive().get();
    }

    /** Revokes the leases, so that their expiry does not disturb a later measurement. */
    @Override
    public void close() {
        try {
            awaitAll(leases.stream().map(lease -> lease.revoke().get()));
        } catch (CompletionException e) {
            // The lease has expired or soon will, and the measurement remains valid.
        }
    }

    private static void awaitAll(Stream<? extends CompletableFuture<?>> calls) {
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
