package io.omnirelay.cli.input;

import io.meshkit.api.RegistryException;
import java.time.Duration;

/** Parses the values of options, and reports invalid ones. */
public final class OptionValues {
    /** Longer than any duration that the registry accepts, and short enough for a clock that counts nanoseconds. */
    private static final Duration DURATION_MAX = Duration.ofDays(10_000);

    private OptionValues() {}

    /** Parses a positive duration such as {@code 500ms}, {@code 2m} or {@code 30d}. A bare number means seconds. */
    public static Duration duration(String option, String text) {
        java.util.regex.Matcher matcher =
                java.util.regex.Pattern.compile("(\\d{1,9})(ms|s|m|h|d)?").matcher(text);
        if (!matcher.matches() || Long.parseLong(matcher.group(1)) == 0) {
            throw invalid(option, text, "a duration such as 500ms, 10s, 2m, 12h or 30d");
        }
        long number = Long.parseLong(matcher.group(1));
        String unit = matcher.group(2) == null ? "s" : matcher.group(2);
        Duration duration = switch (unit) {
            case "ms" -> Duration.ofMillis(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            case "d" -> Duration.ofDays(number);
            default -> Duration.ofSeconds(number);
        };
        if (duration.compareTo(DURATION_MAX) > 0) {
            throw invalid(option, text, "at most " + DURATION_MAX.toDays() + "d");
        }
        return duration;
    }

    /** As {@link #duration}, but zero is allowed. */
    public static Duration durationOrZero(String option, String text) {
        return text.matches("0+(ms|s|m|h|d)?") ? Duration.ZERO : duration(option, text);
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
