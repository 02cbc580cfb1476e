package io.meshkit.raft.pacing;

import java.util.concurrent.TimeUnit;

/**
 * Estimates a network's round-trip time as the shortest sample of the last two periods that had samples. The minimum
 * leaves out the time spent waiting for a CPU. One thread at a time may record, and any may read.
 */
public final class RoundTripTime {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

    private long periodStartNanos;
    private long periodMinNanos = Long.MAX_VALUE;
    private volatile long estimateNanos;

    public void record(long sampleNanos, long nowNanos) {
        if (periodMinNanos == Long.MAX_VALUE || nowNanos - periodStartNanos >= PERIOD_NANOS) {
            estimateNanos = Math.min(periodMinNanos, sampleNanos);
            periodStartNanos = nowNanos;
            periodMinNanos = sampleNanos;
        } else if (sampleNanos < periodMinNanos) {
            long previousNanos = estimateNanos;
            estimateNanos = Math.min(previousNanos, sampleNanos);
            periodMinNanos = sampleNanos;
        }
    }

    /** Returns the estimate, or 0 before the first sample. */
    public long nanos() {
        return estimateNanos;
    }
}
