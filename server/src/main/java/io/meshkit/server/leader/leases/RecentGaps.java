package io.meshkit.server.leader.leases;

import io.meshkit.domain.failover.FailoverMonitor;
import java.util.concurrent.TimeUnit;

/** The longest recent gap in a series of keep-alives, which bounds how long their sender can have been cut off. */
final class RecentGaps {
    /** The gap before the first keep-alive. */
    static final long UNKNOWN = Long.MAX_VALUE;

    private static final long RECENT_NANOS = TimeUnit.MILLISECONDS.toNanos(FailoverMonitor.STABLE_MS_MIN);

    private long longestNanos;
    private long longestEndNanos;
    private long lastNanos;

    void record(long gapNanos, long nowNanos) {
        lastNanos = gapNanos == UNKNOWN ? 0 : gapNanos;
        if (gapNanos >= longestNanos(nowNanos)) {
            longestNanos = gapNanos;
            longestEndNanos = nowNanos;
        }
    }

    long longestNanos(long nowNanos) {
        return nowNanos - longestEndNanos < RECENT_NANOS ? longestNanos : lastNanos;
    }
}
