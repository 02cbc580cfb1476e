package io.meshkit.bench.systems;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The driver of a system whose clients renew leases with explicit calls, as {@link BenchmarkWorkload#KEEP_ALIVE} requires. */
public interface LeaseDriver extends Driver {
    /**
     * The calls on one lease. Each completes with the number of retries.
     *
     * @param keepAlive renews the lease, and fails if it has ended
     */
    record Lease(Supplier<CompletableFuture<Integer>> keepAlive, Supplier<CompletableFuture<Integer>> revoke) {}

    CompletableFuture<Lease> grantLease(Duration ttl);
}
