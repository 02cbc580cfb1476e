package io.meshkit.client.internal.shards;

import java.time.Duration;
import java.util.function.LongPredicate;

/**
 * Decides whether a worker process may still act on the shards that it holds under a lease. It may do so while at least
 * a third of the lease's TTL remains by its own clock, which leaves time to stop before another worker takes over. Once
 * the guard is invalid it stays so even if the lease is renewed, because the work may already have stopped. Thread-safe
 * and lock-free.
 */
public final class LeaseGuard {
    private static final int TTL_MARGIN_DIVISOR = 3;

    private final LongPredicate leaseLastsFor;
    private final long marginNanos;
    private volatile boolean invalid;

    /**
     * Creates a valid guard.
     *
     * @param leaseLastsFor tests whether the lease is guaranteed to last for the given number of nanoseconds
     */
    LeaseGuard(LongPredicate leaseLastsFor, Duration ttl) {
        this.leaseLastsFor = leaseLastsFor;
        this.marginNanos = ttl.toNanos() / TTL_MARGIN_DIVISOR;
    }

    boolean isValid() {
        if (invalid) {
            return false;
        }
        if (leaseLastsFor.test(marginNanos)) {
            return true;
        }
        invalid = true;
        return false;
    }

    long marginNanos() {
        return marginNanos;
    }

    void invalidate() {
        invalid = true;
    }
}
