package io.omnirelay.transport.internal;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;

/**
 * Clamps a protobuf timestamp or duration to the nearest valid one. The audit history can contain out-of-range times
 * that earlier releases stored, and code that prints a stored time must not fail on them.
 */
public final class ValidTimes {
    private static final int NANOS_PER_SECOND = 1_000_000_000;

    /**
     * A bound far outside the valid timestamps and durations, but small enough that adding the nanos cannot overflow.
     */
    private static final long SECONDS_MAX = 1L << 50;

    private ValidTimes() {}

    /** Returns the nearest normalized timestamp in the years 1 to 9999. */
    public static Timestamp nearest(Timestamp time) {
        if (Timestamps.isValid(time)) {
            return time;
        }
        long seconds = clampSeconds(time.getSeconds()) + Math.floorDiv(time.getNanos(), NANOS_PER_SECOND);
        if (!Timestamps.isValid(seconds, 0)) {
            // Clamp to whole seconds, because a reader with less precision could round the maximum up to the year
            // 10000.
            Timestamp bound = seconds < 0 ? Timestamps.MIN_VALUE : Timestamps.MAX_VALUE;
            return Timestamp.newBuilder().setSeconds(bound.getSeconds()).build();
        }
        return Timestamp.newBuilder()
                .setSeconds(seconds)
                .setNanos(Math.floorMod(time.getNanos(), NANOS_PER_SECOND))
                .build();
    }

    /** Returns the nearest duration of at most 10,000 years whose seconds and nanos have the same sign. */
    public static Duration nearest(Duration duration) {
        if (Durations.isValid(duration)) {
            return duration;
        }
        long seconds = clampSeconds(duration.getSeconds()) + Math.floorDiv(duration.getNanos(), NANOS_PER_SECOND);
        int nanos = Math.floorMod(duration.getNanos(), NANOS_PER_SECOND);
        if (seconds < 0 && nanos > 0) {
            seconds++;
            nanos -= NANOS_PER_SECOND;
        }
        if (!Durations.isValid(seconds, nanos)) {
            Duration bound = seconds < 0 ? Durations.MIN_VALUE : Durations.MAX_VALUE;
            return Duration.newBuilder().setSeconds(bound.getSeconds()).build();
        }
        return Duration.newBuilder().setSeconds(seconds).setNanos(nanos).build();
    }

    private static long clampSeconds(long seconds) {
        return Math.clamp(seconds, -SECONDS_MAX, SECONDS_MAX);
    }
}
