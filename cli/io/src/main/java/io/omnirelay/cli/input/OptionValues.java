package io.omnirelay.cli.input;

import io.meshkit.api.RegistryException;
import io.omnirelay.transport.json.WellKnownReader;
import java.time.Duration;

/** Parses the values of options, and reports invalid ones. */
public final class OptionValues {
    /** Longer than any duration that the registry accepts, and short enough for a clock that counts nanoseconds. */
    private static final Duration DURATION_MAX = Duration.ofDays(10_000);

    private static final String DURATION_HINT =
            "a duration such as 500ms, 10s, 2m, 12h or 30d, and at most " + DURATION_MAX.toDays() + "d";

    private OptionValues() {}

    /** Parses a positive duration such as {@code 500ms}, {@code 1h30m} or {@code 1.5d}. A bare number means seconds. */
    public static Duration duration(String option, String text) {
        Duration duration = durationOrZero(option, text);
        if (duration.toMillis() == 0) {
            throw invalid(option, text, DURATION_HINT);
        }
        return duration;
    }

    /** As {@link #duration}, but zero is allowed. */
    public static Duration durationOrZero(String option, String text) {
        Duration duration;
        try {
            var parsed = WellKnownReader.duration(text.matches("[\\d.]+") ? text + "s" : text);
            duration = Duration.ofSeconds(parsed.getSeconds(), parsed.getNanos());
        } catch (IllegalArgumentException e) {
            throw invalid(option, text, DURATION_HINT);
        }
        if (duration.isNegative() || duration.compareTo(DURATION_MAX) > 0) {
            throw invalid(option, text, DURATION_HINT);
        }
        return duration;
    }

    /** Parses a whole percentage, with or without its sign. */
    public static int percentage(String option, String text) {
        if (!text.matches("\\d{1,9}%?")) {
            throw invalid(option, text, "a whole percentage such as 25 or 25%");
        }
        return Integer.parseInt(text.replace("%", ""));
    }

    /**
     * Returns the error for a missing option.
     *
     * @param expectation completes the hint "Specify …"
     */
    public static RegistryException missing(String option, String expectation) {
        return RegistryException.invalid(option + " is missing", "Specify " + expectation + ".");
    }

    /**
     * Returns the error for an invalid value.
     *
     * @param expectation completes the hint "Specify …"
     */
    public static RegistryException invalid(String option, String value, String expectation) {
        return RegistryException.invalid(option + ": '" + value + "' is not valid", "Specify " + expectation + ".");
    }

    /** Returns the error for two options that exclude each other. */
    public static RegistryException conflict(String first, String second) {
        return RegistryException.invalid(
                first + " and " + second + " cannot be used together",
                "Specify either " + first + " or " + second + ".");
    }

    /** Returns the error for an option that is valid only together with another one. */
    public static RegistryException requires(String option, String requiredOption) {
        return RegistryException.invalid(
                option + " requires " + requiredOption,
                "Specify " + requiredOption + " as well, or omit " + option + ".");
    }
}
