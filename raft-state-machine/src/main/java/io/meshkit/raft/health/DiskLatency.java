package io.meshkit.raft.health;

import java.util.Arrays;

/**
 * The latency of a disk over the last seconds, from one sample per tick.
 *
 * <p>A member judges its own disk by a low estimate and is compared with high estimates of the others. Disks that are
 * equally slow therefore do not look different, however much their latency varies. Not thread-safe.
 */
final class DiskLatency {
    private static final int SECOND = (int) (1_000 / HandoverPolicy.TICK_MS);

    /** A sync wakes several threads in turn, and each may wait for the CPU as long as the monitor's thread has. */
    private static final int WAKE_UPS = 5;

    private final Window syncs = new Window(SECOND);
    private final Window lateness = new Window(2 * SECOND);
    private final Window low = new Window(10 * SECOND);
    private final Window high = new Window(5 * SECOND);

    /**
     * @param syncMs how long the current or last sync has taken
     * @param lateMs how much later than planned this tick came
     */
    void add(long syncMs, long lateMs) {
        syncs.add(syncMs);
        lateness.add(lateMs);
        long peakMs = syncs.percentile(100);
        high.add(peakMs);
        low.add(Math.max(0, peakMs - WAKE_UPS * lateness.percentile(100)));
    }

    /** The latency that the disk has reached in three quarters of the last 10 s, without waits for the CPU. */
    long lowMs() {
        return low.percentile(25);
    }

    /** The latency within the last second. */
    long currentMs() {
        return syncs.percentile(100);
    }

    /** The latency that the disk has reached in a quarter of the last 5 s. */
    long highMs() {
        return high.percentile(75);
    }

    private static final class Window {
        private final long[] values;
        private int next;

        Window(int size) {
            values = new long[size];
        }

        void add(long value) {
            values[next] = value;
            next = (next + 1) % values.length;
        }

        long percentile(int percent) {
            long[] sorted = values.clone();
            Arrays.sort(sorted);
            return sorted[(sorted.length - 1) * percent / 100];
        }
    }
}
