package io.omnirelay.transport.grpc.wire;

import java.util.concurrent.TimeUnit;

/** Formats and parses the {@code grpc-timeout} header, which has at most eight digits and a unit. */
public final class GrpcTimeout {
    private static final long AMOUNT_MAX = 99_999_999L;
    private static final TimeUnit[] UNITS = {
        TimeUnit.NANOSECONDS,
        TimeUnit.MICROSECONDS,
        TimeUnit.MILLISECONDS,
        TimeUnit.SECONDS,
        TimeUnit.MINUTES,
        TimeUnit.HOURS
    };
    /** The header's letter for each of the units above, in the same order. */
    private static final String UNIT_LETTERS = "numSMH";

    private GrpcTimeout() {}

    /** Formats the remaining time; zero or less becomes one nanosecond. */
    public static String format(long nanos) {
        long positiveNanos = Math.max(1, nanos);
        for (int i = 0; i < UNITS.length; i++) {
            long amount = UNITS[i].convert(positiveNanos, TimeUnit.NANOSECONDS);
            if (amount <= AMOUNT_MAX) {
                return Long.toString(amount) + UNIT_LETTERS.charAt(i);
            }
        }
        return AMOUNT_MAX + "H";
    }

    /**
     * Returns the timeout in nanoseconds.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static long parse(String text) {
        int digits = text.length() - 1;
        int unit = digits < 1 || digits > 8 ? -1 : UNIT_LETTERS.indexOf(text.charAt(digits));
        if (unit < 0 || !text.chars().limit(digits).allMatch(c -> c >= '0' && c <= '9')) {
            throw new IllegalArgumentException(
                    "grpc-timeout must be a number with a gRPC time unit, such as 5S or 250m");
        }
        return UNITS[unit].toNanos(Long.parseLong(text.substring(0, digits)));
    }
}
