package io.meshkit.domain.validation;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;

/** Converts milliseconds to and from protobuf {@link Timestamp}s and {@link Duration}s. */
public final class Times {
    private static final int NANOS_PER_MS = 1_000_000;

    private Times() {}

    /** Converts a non-negative number of milliseconds. */
    public static Duration duration(long ms) {
        return Duration.newBuilder()
                .setSeconds(ms / 1000)
                .setNanos((int) (ms % 1000) * NANOS_PER_MS)
                .build();
    }

    public static long ms(Duration duration) {
        return duration.getSeconds() * 1000 + duration.getNanos() / NANOS_PER_MS;
    }

    public static Timestamp timestamp(long unixMs) {
        return Timestamp.newBuilder()
                .setSeconds(Math.floorDiv(unixMs, 1000L))
                .setNanos(Math.floorMod(unixMs, 1000) * NANOS_PER_MS)
                .build();
    }

    /** Returns the time in Unix ms, rounded down. */
    public static long unixMs(Timestamp timestamp) {
        return timestamp.getSeconds() * 1000 + timestamp.getNanos() / NANOS_PER_MS;
    }
}
