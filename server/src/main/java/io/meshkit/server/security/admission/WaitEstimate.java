package io.meshkit.server.security.admission;

import java.util.concurrent.TimeUnit;

/**
 * Estimates how long a call will wait in a {@link TurnQueue}, from an exponential moving average of recent call
 * durations. The queue uses it to reject calls that would miss their deadline. Not thread-safe.
 */
final class WaitEstimate {
    /** Samples are capped, because a longer call reflects a pause or an election, not the next calls. */
    private static final long SAMPLE_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    private long meanNanos;

    void add(long durationNanos) {
        // The new sample has a weight of 1/8.
        meanNanos += (Math.min(durationNanos, SAMPLE_MAX_NANOS) - meanNanos) / 8;
    }

    /** Returns the expected wait behind {@code callsAhead} calls, of which {@code concurrency} (≥ 1) run at a time. */
    long waitMs(long callsAhead, int concurrency) {
        return TimeUnit.NANOSECONDS.toMillis(callsAhead * meanNanos / concurrency);
    }
}
