package io.omnirelay.transport.openapi;

import com.fasterxml.jackson.core.JsonGenerator;
import io.omnirelay.transport.json.JsonText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A JSON tree of maps, lists, strings, numbers and booleans. */
final class JsonValues {
    private JsonValues() {}

    /** An object whose members stay in the order in which they are put. */
    static Map<String, Object> object() {
        return new LinkedHashMap<>();
    }

    static Map<String, Object> object(String name, Object value) {
        Map<String, Object> object = object();
        object.put(name, value);
        return object;
    }

    /** Puts what says something: no empty text, list or object. */
    static void putUnlessEmpty(Map<String, Object> object, String name, Object value) {
        boolean empty = value instanceof String text
                ? text.isEmpty()
                : value instanceof List<?> list ? list.isEmpty() : value instanceof Map<?, ?> map && map.isEmpty();
        if (!empty) {
            object.put(name, value);
        }
    }

    /** The tree as UTF-8, indented: people read it, and the same tree is the same bytes on every system. */
    static byte[] write(Object tree) {
        return (JsonText.indented(json -> write(json, tree)) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static void write(JsonGenerator json, Object value) throws IOException {
        if (value instanceof Map<?, ?> map) {
            json.writeStartObject();
            for (Map.Entry<?, ?> member : map.entrySet()) {
                json.writeFieldName(member.getKey().toString());
                write(json, member.getValue());
            }
            json.writeEndObject();
        } else if (value instanceof List<?> list) {
            json.writeStartArray();
            for (Object element : list) {
                write(json, element);
            }
            json.writeEndArray();
        } else if (value instanceof String text) {
            json.writeString(text);
        } else if (value instanceof Boolean truth) {
            json.writeBoolean(truth);
        } else if (value instanceof Long || value instanceof Integer) {
            json.writeNumber(((Number) value).longValue());
        } else {
            throw new IllegalArgumentException("No JSON value: " + value.getClass());
        }
    }
}
