package io.meshkit.api.internal;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;

/** Formats durations and sizes for messages. The formats may change, so stored texts must not use them. */
public final class Quantities {
    private record Unit(String symbol, long size) {}

    private static final List<Unit> TIME_UNITS = List.of(
            new Unit("d", 86_400_000),
            new Unit("h", 3_600_000),
            new Unit("m", 60_000),
            new Unit("s", 1_000),
            new Unit("ms", 1));

    private static final List<Unit> SIZE_UNITS =
            List.of(new Unit("GiB", 1 << 30), new Unit("MiB", 1 << 20), new Unit("KiB", 1 << 10));

    private Quantities() {}

    /** Formats a duration without rounding, such as {@code 500ms} or {@code 1h 30m}. */
    public static String formatMs(long ms) {
        StringJoiner parts = new StringJoiner(" ", ms < 0 ? "-" : "", "").setEmptyValue("0s");
        long remainingMs = ms;
        for (Unit unit : TIME_UNITS) {
            long count = Math.abs(remainingMs / unit.size());
            if (count > 0) {
                parts.add(count + unit.symbol());
            }
            remainingMs %= unit.size();
        }
        return parts.toString();
    }

    /** Returns a text such as {@code 250 ms}, {@code 1.5 s} or {@code 48 h}, without fractions of a millisecond. */
    public static String format(Duration time) {
        long seconds = time.getSeconds();
        if (seconds == 0) {
            return time.toMillis() + " ms";
        }
        if (seconds % 60 == 0 && time.toMillisPart() == 0) {
            return seconds % 3_600 == 0 ? time.toHours() + " h" : time.toMinutes() + " min";
        }
        BigDecimal exact = BigDecimal.valueOf(seconds).add(BigDecimal.valueOf(time.toMillisPart(), 3));
        return exact.stripTrailingZeros().toPlainString() + " s";
    }

    /** Formats a size in whole MiB, or in bytes if it is smaller. Rounds down, so that free space is not overstated. */
    public static String formatMiB(long bytes) {
        return bytes < (1 << 20) ? bytes + " bytes" : (bytes >> 20) + " MiB";
    }

    /** Formats a size, such as {@code 1.5 MiB}. Rounds up, so that a size just above a round limit differs from it. */
    public static String formatBytes(long bytes) {
        for (Unit unit : SIZE_UNITS) {
            if (bytes >= unit.size()) {
                long tenths = (long) Math.ceil(bytes * 10.0 / unit.size());
                return tenths / 10 + (tenths % 10 == 0 ? "" : "." + tenths % 10) + " " + unit.symbol();
            }
        }
        return bytes + " bytes";
    }
}
