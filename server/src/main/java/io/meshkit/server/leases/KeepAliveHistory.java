package io.meshkit.server.leases;

import io.meshkit.domain.failover.FailoverMonitor;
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
    private long intervalNanos;
    private long heardAtNanos;
    private long longestGapNanos = Long.MAX_VALUE;
    private long gapEndNanos;
    private long lastGapNanos;
    private boolean wasHeard;
    private boolean wasRenewed;

    private KeepAliveHistory(LeaseRow row, long nowNanos) {
        ttlNanos = TimeUnit.MILLISECONDS.toNanos(row.getTtlMs());
        intervalNanos = ttlNanos / 3;
        heardAtNanos = nowNanos;
        gapEndNanos = nowNanos;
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
        lastGapNanos = gapNanos;
        if (!wasHeard || gapNanos >= recentGapNanos(nowNanos)) {
            longestGapNanos = wasHeard ? gapNanos : Long.MAX_VALUE;
            gapEndNanos = nowNanos;
        }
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

    private long recentGapNanos(long nowNanos) {
        return nowNanos - gapEndNanos < TimeUnit.MILLISECONDS.toNanos(FailoverMonitor.STABLE_MS_MIN)
                ? longestGapNanos
                : lastGapNanos;
    }

    Renewals.History forFailover(boolean isOverdue, long nowNanos) {
        return new Renewals.History(
                wasRenewed,
                isOverdue,
                wasHeard ? TimeUnit.NANOSECONDS.toMillis(heardAtNanos) : Long.MIN_VALUE,
                TimeUnit.NANOSECONDS.toMillis(recentGapNanos(nowNanos)));
    }
}
