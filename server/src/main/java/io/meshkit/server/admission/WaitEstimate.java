package io.meshkit.server.admission;

import java.util.concurrent.TimeUnit;

/** Estimates the time in a queue from the durations of recent calls. Not thread-safe. */
final class WaitEstimate {
    /** A longer call says more about a pause or an election than about the next calls. */
    private static final long SAMPLE_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    private long meanNanos;

    void add(long durationNanos) {
        meanNanos += (Math.min(durationNanos, SAMPLE_MAX_NANOS) - meanNanos) / 8;
    }

    /** @param concurrency the number of calls that run at the same time, at least 1 */
    long waitMs(long callsAhead, int concurrency) {
        return TimeUnit.NANOSECONDS.toMillis(callsAhead * meanNanos / concurrency);
    }
}
