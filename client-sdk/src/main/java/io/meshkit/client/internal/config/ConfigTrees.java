package io.meshkit.client.internal.config;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.client.internal.config.TextLimits.ExceededException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigText;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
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
     * @throws IllegalArgumentException as {@link #check}
     */
    public static @Nullable JsonElement of(ConfigDocument config) {
        if (!config.hasText()) {
            return tree(config.getDocument());
        }
        check(config.getText());
        String text = content(config.getText());
        return switch (config.getText().getFormat()) {
            case CONFIG_FORMAT_JSON -> json(text);
            case CONFIG_FORMAT_YAML -> merged(YamlTrees.of(text));
            case CONFIG_FORMAT_PROPERTIES -> merged(properties(text));
            case CONFIG_FORMAT_TEXT, CONFIG_FORMAT_UNSPECIFIED, UNRECOGNIZED -> null;
        };
    }

    /**
     * Checks the syntax and the limits of a text without keeping its values, which need up to 100 times its size.
     *
     * @throws IllegalArgumentException if the text is malformed, with the line
     * @throws ExceededException if it exceeds one of the {@link TextLimits}
     */
    public static void check(ConfigText text) {
        switch (text.getFormat()) {
            case CONFIG_FORMAT_JSON -> checkJson(content(text));
            case CONFIG_FORMAT_YAML -> YamlCheck.run(content(text));
            case CONFIG_FORMAT_PROPERTIES -> checkProperties(content(text));
            case CONFIG_FORMAT_TEXT, CONFIG_FORMAT_UNSPECIFIED, UNRECOGNIZED -> {}
        }
    }

    private static String content(ConfigText text) {
        String content = text.getContent();
        return content.startsWith("\uFEFF") ? content.substring(1) : content;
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
        return JsonParser.parseString(text);
    }

    private static void checkJson(String text) {
        try (JsonReader reader = new JsonReader(new StringReader(text))) {
            skipValue(reader);
            if (reader.peek() != JsonToken.END_DOCUMENT) {
                throw new IllegalArgumentException("unexpected content after the JSON value");
            }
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

    /** Unlike the reader's own method, this checks strings as strictly as reading them does. */
    private static void skipValue(JsonReader reader) throws IOException {
        int depth = 0;
        do {
            JsonToken next = reader.peek();
            boolean opens = next == JsonToken.BEGIN_ARRAY || next == JsonToken.BEGIN_OBJECT;
            depth += opens ? 1 : next == JsonToken.END_ARRAY || next == JsonToken.END_OBJECT ? -1 : 0;
            if (depth > TextLimits.JSON_DEPTH_MAX) {
                throw new ExceededException("it is more than " + TextLimits.JSON_DEPTH_MAX + " levels deep");
            }
            switch (next) {
                case BEGIN_ARRAY -> reader.beginArray();
                case END_ARRAY -> reader.endArray();
                case BEGIN_OBJECT -> reader.beginObject();
                case END_OBJECT -> reader.endObject();
                case NAME, STRING, NUMBER -> {
                    String unused = next == JsonToken.NAME ? reader.nextName() : reader.nextString();
                }
                case BOOLEAN, NULL, END_DOCUMENT -> reader.skipValue();
            }
        } while (depth > 0);
    }

    private static List<JsonElement> properties(String text) {
        List<JsonElement> documents = new ArrayList<>();
        for (String part : PROPERTIES_SEPARATOR.split(text, -1)) {
            Map<String, String> sorted = new TreeMap<>();
            load(part, sorted::put);
            JsonObject document = new JsonObject();
            sorted.forEach(document::addProperty);
            documents.add(document);
        }
        return documents;
    }

    private static void checkProperties(String text) {
        String[] parts = PROPERTIES_SEPARATOR.split(text, TextLimits.DOCUMENTS_MAX + 1);
        if (parts.length > TextLimits.DOCUMENTS_MAX) {
            throw new ExceededException("the text has more than " + TextLimits.DOCUMENTS_MAX + " documents");
        }
        AtomicLong pathChars = new AtomicLong();
        for (String part : parts) {
            // Spring Boot repeats a key that ends in [] for each item of its value.
            boolean isWellFormed = load(part, (key, value) -> {
                if (key.strip().endsWith("[]")) {
                    pathChars.addAndGet(
                            key.length() * value.chars().filter(c -> c == ',').count());
                }
            });
            if (!isWellFormed) {
                throw new IllegalArgumentException("line " + firstMalformedLine(text)
                        + ": \\u must be followed by four hex digits; write a backslash as \\\\");
            }
        }
        if (pathChars.get() > TextLimits.PATH_CHARS_MAX) {
            throw new ExceededException(
                    "the full keys of all values have more than " + TextLimits.PATH_CHARS_MAX + " characters");
        }
    }

    private static long firstMalformedLine(String text) {
        return 1
                + text.lines()
                        .takeWhile(line -> !line.contains("\\u") || load(line, (key, value) -> {}))
                        .count();
    }

    /** Returns false if the text has a malformed escape, which is the only error that the format knows. */
    private static boolean load(String text, BiConsumer<String, String> entries) {
        Properties forwarding = new Properties() {
            private static final long serialVersionUID = 1L;

            @Override
            public synchronized @Nullable Object put(Object key, Object value) {
                entries.accept((String) key, (String) value);
                return null;
            }
        };
        try {
            forwarding.load(new StringReader(text));
            return true;
        } catch (IllegalArgumentException e) {
            return false;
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
