package io.omnirelay.cli.common;

import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.input.YamlMessageReader;
import io.omnirelay.cli.output.Streams;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the text of command-line options into the values of protobuf requests. */
public final class Texts {
    private Texts() {}

    /** Returns the option's value, or an empty string if it was not given. */
    public static String orEmpty(@Nullable String optionValue) {
        return optionValue == null ? "" : optionValue;
    }

    public static List<String> orEmpty(@Nullable List<String> optionValue) {
        return optionValue == null ? List.of() : optionValue;
    }

    /** Parses a duration such as {@code 30s} into a protobuf duration. */
    public static Duration duration(String option, String text) {
        return Durations.fromMillis(OptionValues.duration(option, text).toMillis());
    }

    /** Parses the file as a protobuf message and merges it into the builder. Does nothing if the file is null. */
    public static void merge(@Nullable String file, Message.Builder builder, Streams streams) {
        if (file == null) {
            return;
        }
        YamlMessageReader.readFile(file, streams.in(), builder);
    }

    /** Replaces a list field with an option's values, if the option was given. */
    public static void replace(Message.Builder record, String field, @Nullable List<String> values) {
        if (values != null) {
            record.setField(record.getDescriptorForType().findFieldByName(field), values);
        }
    }

    /** Shows the principal too, because people can often choose their display name. */
    public static String actor(String principal, String displayName) {
        return displayName.isEmpty() ? principal : displayName + " (" + principal + ")";
    }
}
