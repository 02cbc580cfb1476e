package io.meshkit.server.security.admission;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * The admission-control (overload protection) state of one authenticated client identity: its rate limiter, and how
 * much of each {@link Resource} (calls, streams, memory) it holds on this node. Each resource has three pools: a shared
 * one, a reserve for identities that have not filled the shared one, and a priority pool for keep-alives and
 * administrators. A charge must fit into one pool. An identity may use all of the shared pool. In the other two, twice
 * the amount that it already holds there must stay free, so that it gets about a third.
 *
 * <p>Thread-safe. Charging takes no lock, because a virtual thread that holds one can wait long for the CPU.
 */
final class Account {
    /**
     * An overloaded node rejects calls that have waited too long for the CPU. Each identity is exempt for this many
     * calls per second, so that a flood from one identity does not cause rejections for the others.
     */
    static final int OVERDUE_PER_SECOND = 10;

    private static final long LARGE_RESPONSE_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    final String identity;

    /** Callers without a credential use only the reserve, so that they take nothing from a fleet in the shared pool. */
    final boolean isAnonymous;

    final TokenBucket overdueAllowance;

    /** The amounts held by this account, indexed by {@link Pool#slot}, which numbers each pair of pool and resource. */
    private final AtomicLongArray heldAmounts = new AtomicLongArray(Pool.SLOTS);

    /** The amounts held by all accounts together, with the same indexes. Shared between the accounts. */
    private final AtomicLongArray totals;

    /** When each RPC last had a large response for this identity. */
    private final Map<String, Long> largeResponseNanos = new ConcurrentHashMap<>();

    private volatile Rate rate;

    /** @param bucket null if there is no rate limit */
    private record Rate(
            long opsPerSecond, long burstOps, @Nullable TokenBucket bucket) {
        static Rate of(AdmissionLimits limits, long nowNanos) {
            long ops = limits.identityOpsPerSecond();
            long burst = limits.identityBurstOps();
            return new Rate(ops, burst, ops == 0 ? null : new TokenBucket(ops, burst, nowNanos));
        }
    }

    Account(String identity, boolean isAnonymous, AtomicLongArray totals, AdmissionLimits limits, long nowNanos) {
        this.identity = identity;
        this.isAnonymous = isAnonymous;
        this.totals = totals;
        this.overdueAllowance = new TokenBucket(OVERDUE_PER_SECOND, OVERDUE_PER_SECOND, nowNanos);
        this.rate = Rate.of(limits, nowNanos);
    }

    /**
     * Counts a call against the rate limit. A changed limit begins with a full bucket.
     *
     * @return 0, or the nanoseconds until the call would be allowed
     */
    long takeFromRate(AdmissionLimits limits, long nowNanos) {
        Rate currentRate = rate;
        if (currentRate.opsPerSecond() != limits.identityOpsPerSecond()
                || currentRate.burstOps() != limits.identityBurstOps()) {
            currentRate = Rate.of(limits, nowNanos);
            rate = currentRate;
        }
        return currentRate.bucket() == null ? 0 : currentRate.bucket().take(nowNanos);
    }

    boolean hasRoom(Resource resource, Pool pool, long amount, AdmissionLimits limits) {
        return hasRoom(resource, pool, amount, limits, totals.get(pool.slot(resource)));
    }

    private boolean hasRoom(Resource resource, Pool pool, long amount, AdmissionLimits limits, long total) {
        // An identity that alone holds as much as the whole shared pool may not use the reserve.
        if (pool == Pool.RESERVE && held(resource) + amount > limits.size(resource, Pool.SHARED)) {
            return false;
        }
        // The shared pool only needs room for the amount. The other pools must also keep twice as much free as this
        // identity already holds in them.
        return pool.allows(limits.size(resource, pool) - total - amount, heldAmounts.get(pool.slot(resource)));
    }

    /** Charges the amount if the pool has room for it. */
    boolean tryCharge(Resource resource, Pool pool, long amount, AdmissionLimits limits) {
        int slot = pool.slot(resource);
        for (long total = totals.get(slot); hasRoom(resource, pool, amount, limits, total); total = totals.get(slot)) {
            if (totals.compareAndSet(slot, total, total + amount)) {
                heldAmounts.addAndGet(slot, amount);
                return true;
            }
        }
        return false;
    }

    /** Charges the amount whatever the limit is, or refunds it if it is negative. */
    void add(int slot, long amount) {
        totals.addAndGet(slot, amount);
        heldAmounts.addAndGet(slot, amount);
    }

    long held(Resource resource) {
        return sum(heldAmounts, resource);
    }

    static long sum(AtomicLongArray amounts, Resource resource) {
        return amounts.get(Pool.SHARED.slot(resource))
                + amounts.get(Pool.RESERVE.slot(resource))
                + amounts.get(Pool.PRIORITY.slot(resource));
    }

    void recordLargeResponse(String method, long nowNanos) {
        largeResponseNanos.put(method, nowNanos);
    }

    /**
     * Returns true if the RPC had a large response within the last second, so that its next call is likely expensive.
     */
    boolean hadLargeResponse(String method, long nowNanos) {
        Long lastLargeNanos = largeResponseNanos.get(method);
        return lastLargeNanos != null && nowNanos - lastLargeNanos < LARGE_RESPONSE_WINDOW_NANOS;
    }

    /** Returns true if the account can be dropped: it has no open call (each holds memory) and a full rate bucket. */
    boolean isIdle(long nowNanos) {
        TokenBucket bucket = rate.bucket();
        return held(Resource.MEMORY) == 0 && (bucket == null || bucket.isFull(nowNanos));
    }
}
