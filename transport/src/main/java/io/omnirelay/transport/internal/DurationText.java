package io.omnirelay.transport.internal;

import java.math.BigDecimal;
import java.time.Duration;

/** Formats durations for messages. */
public final class DurationText {
    private DurationText() {}

    /** Returns a text such as {@code 250 ms}, {@code 1.5 s} or {@code 48 h}, without fractions of a millisecond. */
    public static String of(Duration time) {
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
}
