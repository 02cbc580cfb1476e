package io.meshkit.raft.pacing;

import java.util.Arrays;

/**
 * The median of the last nine durations, which one pause or lost packet does not change. It is 0 until five have been
 * recorded. One thread at a time may record, and any may read.
 */
public final class TypicalDuration {
    private static final int SAMPLES = 9;

    private final long[] durations = new long[SAMPLES];
    private int nextSample;
    private volatile long medianNanos;

    public void record(long nanos) {
        durations[nextSample] = nanos;
        nextSample = (nextSample + 1) % SAMPLES;
        long[] sorted = durations.clone();
        Arrays.sort(sorted);
        medianNanos = sorted[SAMPLES / 2];
    }

    public long nanos() {
        return medianNanos;
    }
}
