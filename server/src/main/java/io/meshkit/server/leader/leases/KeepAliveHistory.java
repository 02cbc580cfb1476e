package io.meshkit.server.leader.leases;

import io.meshkit.domain.failover.Renewals;
import io.meshkit.v1.LeaseRow;
import java.util.concurrent.TimeUnit;

/**
 * When the leader last heard from the holder of one lease, and how soon it expects the next keep-alive. Times are the
 * node's monotonic ones, which include its pauses. Callers must hold the {@code Lessor}'s lock.
 */
final class KeepAliveHistory {
    /** Shorter gaps are ordinary jitter, however often the holder renews. */
    private static final long LATE_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

    private final long ttlNanos;
    private final RecentGaps gaps = new RecentGaps();
    private long intervalNanos;
    private long heardAtNanos;

    private boolean wasHeard;
    private boolean wasRenewed;

    private KeepAliveHistory(LeaseRow row, long nowNanos) {
        ttlNanos = TimeUnit.MILLISECONDS.toNanos(row.getTtlMs());
        intervalNanos = ttlNanos / 3;
        heardAtNanos = nowNanos;
        gaps.record(RecentGaps.UNKNOWN, nowNanos);
    }

    /** Starts the history of a lease that has just been granted. */
    static KeepAliveHistory granted(LeaseRow row, long nowNanos) {
        KeepAliveHistory history = new KeepAliveHistory(row, nowNanos);
        history.wasHeard = true;
        return history;
    }

    /** Starts the history of a lease from an earlier leader, whose holder is assumed to have been renewing it. */
    static KeepAliveHistory inherited(LeaseRow row, long nowNanos) {
        KeepAliveHistory history = new KeepAliveHistory(row, nowNanos);
        history.wasRenewed = true;
        if (HeldLease.isSilent(row)) {
            history.heardAtNanos -= history.toleranceNanos();
        }
        return history;
    }

    void recordKeepAlive(long nowNanos) {
        long gapNanos = nowNanos - heardAtNanos;
        gaps.record(wasHeard ? gapNanos : RecentGaps.UNKNOWN, nowNanos);
        if (wasHeard && gapNanos < ttlNanos) {
            // The estimate falls slowly, because a retry can follow a keep-alive at once.
            intervalNanos = Math.max(gapNanos, intervalNanos / 4 * 3);
        }
        heardAtNanos = nowNanos;
        wasHeard = true;
        wasRenewed = true;
    }

    boolean wasRenewed() {
        return wasRenewed;
    }

    boolean wasHeardAfter(long nanos) {
        return wasHeard && heardAtNanos - nanos > 0;
    }

    /** Returns the time from which the holder has missed a keep-alive. */
    long lateAtNanos() {
        return heardAtNanos + toleranceNanos();
    }

    boolean isOnTime(long nowNanos) {
        return lateAtNanos() - nowNanos > 0;
    }

    private long toleranceNanos() {
        return Math.clamp(intervalNanos / 2 * 3, Math.min(LATE_NANOS_MIN, ttlNanos / 2), ttlNanos);
    }

    /**
     * While the holder has missed no keep-alive, those of all holders stand in for its own, which may be rare.
     *
     * @param contactAtNanos the time of the last keep-alive of any holder
     * @param contactGaps the gaps between the keep-alives of all holders
     */
    Renewals.History forFailover(boolean isOverdue, long contactAtNanos, RecentGaps contactGaps, long nowNanos) {
        long gapNanos = gaps.longestNanos(nowNanos);
        long heardAtMs = wasHeard ? TimeUnit.NANOSECONDS.toMillis(heardAtNanos) : Long.MIN_VALUE;
        if (isOnTime(nowNanos) && gapNanos <= ttlNanos / 2) {
            gapNanos = contactGaps.longestNanos(nowNanos);
            heardAtMs = TimeUnit.NANOSECONDS.toMillis(contactAtNanos);
        }
        return new Renewals.History(wasRenewed, isOverdue, heardAtMs, TimeUnit.NANOSECONDS.toMillis(gapNanos));
    }
}
