package io.omnirelay.internal.config;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigText;
import io.omnirelay.transport.internal.formats.JsonTrees;
import io.omnirelay.transport.internal.formats.TextLimits;
import io.omnirelay.transport.internal.formats.TextLimits.ExceededException;
import io.omnirelay.transport.internal.formats.YamlCheck;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Parses a config document (a named JSON, YAML or properties text that the registry stores for applications) into a
 * Gson tree. The server uses it to check the syntax of a document, and the SDK to read its values. Keys are kept as
 * they were written, and may contain dots.
 */
public final class ConfigTrees {
    private ConfigTrees() {}

    /**
     * Parses the document and returns its values, or null if its format is plain text.
     *
     * @throws RegistryException if the text fails {@link #check}, or a number of a structured document is not finite
     */
    public static @Nullable MergedDocuments parse(ConfigDocument config) {
        if (!config.hasText()) {
            try {
                return MergedDocuments.single(toJson(config.getDocument()));
            } catch (NumberFormatException e) {
                throw RegistryException.invalid(
                        config.getName() + " contains a number that is infinite or NaN",
                        "Use a finite number, or a string.");
            }
        }
        check(config.getName(), config.getText());
        String text = withoutByteOrderMark(config.getText());
        try {
            return switch (config.getText().getFormat()) {
                case CONFIG_FORMAT_JSON -> MergedDocuments.single(JsonTrees.parseLenient(text));
                case CONFIG_FORMAT_YAML -> MergedDocuments.merge(YamlTrees.parse(text));
                case CONFIG_FORMAT_PROPERTIES -> MergedDocuments.merge(PropertiesTrees.parse(text));
                case CONFIG_FORMAT_TEXT, CONFIG_FORMAT_UNSPECIFIED, UNRECOGNIZED -> null;
            };
        } catch (IllegalArgumentException e) {
            throw toRegistryException(config.getName(), config.getText(), e);
        }
    }

    /**
     * Checks the syntax and the limits of a text without building its tree, which can need 100 times as much memory.
     *
     * @param name the name by which an error message refers to the text
     * @throws RegistryException INVALID_REQUEST, with the line, if the text is malformed; LIMIT_EXCEEDED if it exceeds
     *     one of the {@link TextLimits}
     */
    public static void check(String name, ConfigText text) {
        try {
            switch (text.getFormat()) {
                case CONFIG_FORMAT_JSON -> JsonTrees.check(withoutByteOrderMark(text));
                case CONFIG_FORMAT_YAML -> YamlCheck.check(withoutByteOrderMark(text));
                case CONFIG_FORMAT_PROPERTIES -> PropertiesTrees.check(withoutByteOrderMark(text));
                case CONFIG_FORMAT_TEXT, CONFIG_FORMAT_UNSPECIFIED, UNRECOGNIZED -> {}
            }
        } catch (IllegalArgumentException e) {
            throw toRegistryException(name, text, e);
        }
    }

    private static String withoutByteOrderMark(ConfigText text) {
        String content = text.getContent();
        return content.startsWith("\uFEFF") ? content.substring(1) : content;
    }

    /** Builds the error without a cause, because the server logs errors that have one as internal failures. */
    private static RegistryException toRegistryException(
            String name, ConfigText text, IllegalArgumentException problem) {
        String format =
                text.getFormat().name().substring("CONFIG_FORMAT_".length()).toLowerCase(Locale.ROOT);
        return problem instanceof ExceededException
                ? RegistryException.of(
                        ErrorCode.LIMIT_EXCEEDED,
                        name + " exceeds a limit of the format " + format + ": " + problem.getMessage(),
                        "Simplify or split it, or store it in the format \"text\", which is not parsed.")
                : RegistryException.invalid(
                        name + " is not valid in the format " + format + ": " + problem.getMessage(),
                        "Correct it, or store it unchanged in the format \"text\", which is not parsed.");
    }

    private static JsonObject toJson(Struct struct) {
        JsonObject object = new JsonObject();
        new TreeMap<>(struct.getFieldsMap()).forEach((name, value) -> object.add(name, toJson(value)));
        return object;
    }

    private static JsonElement toJson(Value value) {
        return switch (value.getKindCase()) {
            case STRUCT_VALUE -> toJson(value.getStructValue());
            case LIST_VALUE -> {
                JsonArray items = new JsonArray();
                value.getListValue().getValuesList().forEach(item -> items.add(toJson(item)));
                yield items;
            }
            case STRING_VALUE -> new JsonPrimitive(value.getStringValue());
            case NUMBER_VALUE ->
                YamlTrees.number(BigDecimal.valueOf(value.getNumberValue())
                        .stripTrailingZeros()
                        .toPlainString());
            case BOOL_VALUE -> new JsonPrimitive(value.getBoolValue());
            case NULL_VALUE, KIND_NOT_SET -> JsonNull.INSTANCE;
        };
    }
}
