package io.meshkit.server.leader.leases;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The monotonic clock by which leases expire. It excludes the time in which this node could not have served a
 * keep-alive, because the process was paused or no majority confirmed its leadership. No lease therefore expires
 * because the registry itself was unavailable.
 *
 * <p>Such time is noticed only afterwards, so {@link #now} can step back a little. To detect pauses, a local
 * timer calls {@link #heartbeat} regularly. Thread-safe.
 */
final class LeaseClock {
    /** A longer gap between two heartbeats means that the process was paused, not that a timer was late. */
    static final long PAUSE_THRESHOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LongSupplier nodeNanos;
    private final LongSupplier processNanos;
    private final long heartbeatIntervalNanos;

    // Guarded by this.
    private long excludedNanos;
    private long excludedUntilNanos;
    private long lastHeartbeatNanos;
    private boolean hasHeartbeat;

    /**
     * @param nodeNanos the node's monotonic clock, which can be advanced artificially
     * @param processNanos the real monotonic clock. Pauses are measured by it, so that advancing the node's clock does
     *     not look like a pause.
     * @param heartbeatIntervalNanos how often {@link #heartbeat} is called
     */
    LeaseClock(LongSupplier nodeNanos, LongSupplier processNanos, long heartbeatIntervalNanos) {
        this.nodeNanos = nodeNanos;
        this.processNanos = processNanos;
        this.heartbeatIntervalNanos = heartbeatIntervalNanos;
        this.excludedUntilNanos = processNanos.getAsLong();
    }

    /** Returns the real monotonic time, including pauses. */
    long realNanos() {
        return processNanos.getAsLong();
    }

    /** Returns the lease time in nanoseconds since an arbitrary origin. */
    synchronized long now() {
        // A keep-alive can come before the first heartbeat after a pause, and must not gain the length of the pause.
        excludePause(processNanos.getAsLong());
        return nodeNanos.getAsLong() - excludedNanos;
    }

    /** Records a heartbeat, and excludes the time since the last one if the process was paused. */
    synchronized void heartbeat() {
        long now = processNanos.getAsLong();
        excludePause(now);
        lastHeartbeatNanos = now;
        hasHeartbeat = true;
    }

    private void excludePause(long now) {
        if (hasHeartbeat && now - lastHeartbeatNanos > PAUSE_THRESHOLD_NANOS) {
            exclude(lastHeartbeatNanos + heartbeatIntervalNanos, now);
        }
    }

    /** Forgets the last heartbeat, so that the gap until the next one does not count as a pause. */
    synchronized void resetHeartbeat() {
        hasHeartbeat = false;
    }

    /** Excludes an interval of {@link #realNanos} time in which nothing could be served. Intervals may overlap. */
    synchronized void exclude(long from, long to) {
        long begin = from - excludedUntilNanos > 0 ? from : excludedUntilNanos;
        if (to - begin > 0) {
            excludedNanos += to - begin;
            excludedUntilNanos = to;
        }
    }
}
