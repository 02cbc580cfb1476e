package io.omnirelay.cli.output;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.ProtocolMessageEnum;
import com.google.protobuf.Timestamp;
import io.meshkit.api.RegistryException;
import io.omnirelay.transport.internal.ValidTimes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Converts protobuf enum values to and from the short names used on the command line ({@code CLUSTER_STATE_ACTIVE} is
 * {@code active}), and formats timestamps and durations.
 */
public final class Names {
    private Names() {}

    /** Returns the short name, or "" for the unspecified value 0. */
    public static String format(ProtocolMessageEnum value) {
        // An unknown number has no descriptor. It may come from a newer registry, or from an earlier release's data.
        return value.toString().equals("UNRECOGNIZED") ? "unknown" : format(value.getValueDescriptor());
    }

    public static String format(EnumValueDescriptor value) {
        return value.getNumber() == 0 ? "" : shortName(value);
    }

    private static String shortName(EnumValueDescriptor value) {
        String prefix = prefix(value.getType());
        String name = value.getName();
        return (name.startsWith(prefix) ? name.substring(prefix.length()) : name).toLowerCase(Locale.ROOT);
    }

    /** Returns the prefix of an enum's constants, such as {@code CLUSTER_STATE_} for {@code ClusterState}. */
    private static String prefix(EnumDescriptor type) {
        // This runs for every table cell, so it avoids a regular expression.
        String name = type.getName();
        StringBuilder prefix = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char letter = name.charAt(i);
            if (i > 0 && isUpper(letter) && !isUpper(name.charAt(i - 1))) {
                prefix.append('_');
            }
            prefix.append(letter);
        }
        return prefix.append('_').toString().toUpperCase(Locale.ROOT);
    }

    private static boolean isUpper(char letter) {
        return letter >= 'A' && letter <= 'Z';
    }

    /** Returns the short names of all values except the unspecified one. */
    public static List<String> shortNames(EnumDescriptor type) {
        List<String> names = new ArrayList<>();
        for (EnumValueDescriptor value : type.getValues()) {
            if (value.getNumber() != 0) {
                names.add(shortName(value));
            }
        }
        return names;
    }

    /**
     * Parses a short or full name, ignoring case and treating - as _.
     *
     * @throws RegistryException INVALID_REQUEST listing the valid names
     */
    public static EnumValueDescriptor parse(EnumDescriptor type, String text) {
        String normalizedName = text.toUpperCase(Locale.ROOT).replace('-', '_');
        for (EnumValueDescriptor value : type.getValues()) {
            if (value.getName().equals(normalizedName)
                    || shortName(value).toUpperCase(Locale.ROOT).equals(normalizedName)) {
                return value;
            }
        }
        throw RegistryException.invalid(
                "'" + text + "' is not a valid "
                        + type.getName().replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT),
                "Specify one of: " + String.join(", ", shortNames(type)) + ".");
    }

    /** Formats a time in UTC to the second, or returns "" if it is unset. */
    public static String format(Timestamp time) {
        if (time.equals(Timestamp.getDefaultInstance())) {
            return "";
        }
        // An out-of-range timestamp is clamped to the nearest valid one.
        return Instant.ofEpochSecond(ValidTimes.nearest(time).getSeconds()).toString();
    }

    /** Formats a duration with its two largest units, such as {@code 3d 4h}, {@code 5m 2s} or {@code 12s}. */
    public static String format(Duration duration) {
        long seconds = duration.getSeconds();
        if (seconds >= 86_400) {
            return seconds / 86_400 + "d " + seconds % 86_400 / 3_600 + "h";
        }
        if (seconds >= 3_600) {
            return seconds / 3_600 + "h " + seconds % 3_600 / 60 + "m";
        }
        return seconds >= 60 ? seconds / 60 + "m " + seconds % 60 + "s" : seconds + "s";
    }
}
