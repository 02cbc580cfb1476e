package io.omnirelay.agent.consul;

import io.omnirelay.agent.consul.http.ApiException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations in the notation of the Go language, such as {@code 1m30s} or {@code 1.5h}, which Consul uses. */
final class GoDuration {
    private static final Pattern TERM = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|ms|s|m|h)");
    private static final int CHARS_MAX = 64;

    private GoDuration() {}

    /** Returns the duration, which is zero for an empty text. The field is named in the error. */
    static Duration parse(String field, String text) {
        if (text.isEmpty() || text.equals("0")) {
            return Duration.ZERO;
        }
        double nanos = 0;
        Matcher term = TERM.matcher(text);
        for (int start = 0; start < text.length(); start = term.end()) {
            if (text.length() > CHARS_MAX || !term.region(start, text.length()).lookingAt()) {
                throw ApiException.invalid(field + " must be a duration with a unit, such as 10s or 1m30s.");
            }
            nanos += Double.parseDouble(term.group(1))
                    * switch (term.group(2)) {
                        case "h" -> 3600e9;
                        case "m" -> 60e9;
                        case "s" -> 1e9;
                        case "ms" -> 1e6;
                        case "ns" -> 1;
                        default -> 1e3;
                    };
        }
        return Duration.ofNanos(Math.round(nanos));
    }
}
