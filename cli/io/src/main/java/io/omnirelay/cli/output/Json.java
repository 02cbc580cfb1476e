package io.omnirelay.cli.output;

import com.google.protobuf.Message;
import io.omnirelay.transport.internal.UnicodeLineBreaks;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.YamlWriter;
import io.omnirelay.transport.json.JsonText;
import io.omnirelay.transport.json.ProtoJson.Defaults;

/**
 * Formats protobuf messages for the CLI's output, as the same JSON that the REST API sends or as the equivalent YAML.
 */
public final class Json {
    private Json() {}

    /** Returns indented JSON that includes default values, so that scripts always see the same fields. */
    public static String indented(Message message) {
        return JsonWriter.indented(message);
    }

    /** Returns indented JSON without default values, for people. */
    public static String withoutDefaults(Message message) {
        return JsonWriter.indented(JsonWriter.withoutDefaults(message));
    }

    /** Returns single-line JSON that includes default values. */
    public static String singleLine(Message message) {
        return UnicodeLineBreaks.escape(JsonWriter.compact(message));
    }

    /** Returns YAML that includes default values. The text ends with a line feed. */
    public static String yamlWithDefaults(Message message) {
        return YamlWriter.print(message, Defaults.PRINT);
    }

    /** Returns YAML without default values. The text ends with a line feed. */
    public static String yaml(Message message) {
        return YamlWriter.print(message, Defaults.OMIT);
    }

    /** Converts JSON to YAML, in block style. */
    public static String yaml(String json) {
        return YamlWriter.fromJson(json);
    }

    /** Formats any value that {@link JsonWriter} accepts as indented JSON or as YAML, ending with a line feed. */
    public static String format(Format format, Object value) {
        String json = JsonWriter.indented(value);
        return format == Format.JSON ? json + "\n" : yaml(json);
    }

    /** Returns the text as a quoted JSON string. */
    public static String quote(String text) {
        return JsonText.quote(text);
    }
}
