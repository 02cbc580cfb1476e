package io.meshkit.client.internal.config;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.v1.ConfigDocument;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a document of any known format as a JSON tree. Keys stay as they were written, and may contain dots. */
public final class ConfigTrees {
    private static final Pattern JSON_PLACE = Pattern.compile(" at line (\\d+) column (\\d+)");
    /** Spring Boot separates the documents of a properties file with these lines. */
    private static final Pattern PROPERTIES_SEPARATOR = Pattern.compile("(?m)^[#!]---[ \\t]*$");

    private static final List<String> PROFILE_KEYS =
            List.of("spring.config.activate.on-profile", "spring.config.activate.on-cloud-platform");

    private ConfigTrees() {}

    /**
     * The values of a document. Of a file with several documents, those that apply to every Spring profile are merged.
     *
     * @return null for plain text
     * @throws IllegalArgumentException if the text is malformed, with the line
     */
    public static @Nullable JsonElement of(ConfigDocument config) {
        if (!config.hasText()) {
            return tree(config.getDocument());
        }
        String content = config.getText().getContent();
        String text = content.startsWith("\uFEFF") ? content.substring(1) : content;
        return switch (config.getText().getFormat()) {
            case CONFIG_FORMAT_JSON -> json(text);
            case CONFIG_FORMAT_YAML -> merged(YamlTrees.of(text));
            case CONFIG_FORMAT_PROPERTIES -> merged(properties(text));
            case CONFIG_FORMAT_TEXT, CONFIG_FORMAT_UNSPECIFIED, UNRECOGNIZED -> null;
        };
    }

    private static JsonElement merged(List<JsonElement> documents) {
        JsonElement merged = new JsonObject();
        for (JsonElement document : documents) {
            if (!document.isJsonNull() && PROFILE_KEYS.stream().allMatch(key -> KeyPaths.find(document, key) == null)) {
                merged = overlaid(merged, document);
            }
        }
        return merged;
    }

    private static JsonElement overlaid(@Nullable JsonElement base, JsonElement top) {
        if (!(base instanceof JsonObject object) || !top.isJsonObject()) {
            return top;
        }
        for (Map.Entry<String, JsonElement> member : top.getAsJsonObject().entrySet()) {
            object.add(member.getKey(), overlaid(object.get(member.getKey()), member.getValue()));
        }
        return object;
    }

    private static JsonElement json(String text) {
        try (JsonReader reader = new JsonReader(new StringReader(text))) {
            // The adapter keeps the reader strict, which JsonParser does not.
            JsonElement tree = new Gson().getAdapter(JsonElement.class).read(reader);
            if (reader.peek() != JsonToken.END_DOCUMENT) {
                throw new IllegalArgumentException("unexpected content after the JSON value");
            }
            return tree;
        } catch (IOException | IllegalStateException | NumberFormatException e) {
            String message = String.valueOf(e.getMessage());
            Matcher place = JSON_PLACE.matcher(message);
            if (!place.find()) {
                throw new IllegalArgumentException("unexpected end of the text", e);
            }
            // Gson's own message for most errors is advice on how to make it lenient.
            String problem = message.startsWith("Use ") ? "unexpected character" : message.substring(0, place.start());
            throw new IllegalArgumentException(
                    "line " + place.group(1) + ", column " + place.group(2) + ": " + problem, e);
        }
    }

    private static List<JsonElement> properties(String text) {
        List<JsonElement> documents = new ArrayList<>();
        for (String part : PROPERTIES_SEPARATOR.split(text, -1)) {
            Properties properties = load(part);
            if (properties == null) {
                throw new IllegalArgumentException("line " + firstMalformedLine(text)
                        + ": \\u must be followed by four hex digits; write a backslash as \\\\");
            }
            JsonObject document = new JsonObject();
            for (String key : new TreeSet<>(properties.stringPropertyNames())) {
                document.addProperty(key, properties.getProperty(key));
            }
            documents.add(document);
        }
        return documents;
    }

    private static long firstMalformedLine(String text) {
        return 1 + text.lines().takeWhile(line -> load(line) != null).count();
    }

    /** Null if the text has a malformed escape, which is the only error that the format knows. */
    private static @Nullable Properties load(String text) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
            return properties;
        } catch (IllegalArgumentException e) {
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonObject tree(Struct struct) {
        JsonObject object = new JsonObject();
        new TreeMap<>(struct.getFieldsMap()).forEach((name, value) -> object.add(name, tree(value)));
        return object;
    }

    private static JsonElement tree(Value value) {
        return switch (value.getKindCase()) {
            case STRUCT_VALUE -> tree(value.getStructValue());
            case LIST_VALUE -> {
                JsonArray items = new JsonArray();
                value.getListValue().getValuesList().forEach(item -> items.add(tree(item)));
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
