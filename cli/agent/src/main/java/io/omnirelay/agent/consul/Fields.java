package io.omnirelay.agent.consul;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads the fields of a JSON object as Consul does: names ignore case and underscores, and a missing or null field has
 * its type's empty value. A field of the wrong type causes an {@link ApiException}. Not thread-safe.
 */
final class Fields {
    private final JsonObject object;
    private final Map<String, JsonElement> values = new HashMap<>();
    private final Set<String> readNames = new HashSet<>();

    Fields(JsonElement element) {
        if (!(element instanceof JsonObject given)) {
            throw ApiException.invalid("Expected a JSON object.");
        }
        object = given;
        given.asMap().forEach((name, value) -> {
            if (!value.isJsonNull()) {
                values.put(normalize(name), value);
            }
        });
    }

    static JsonElement parse(String text) {
        try {
            return JsonTrees.parse(text);
        } catch (JsonParseException e) {
            throw ApiException.invalid("The body is not valid JSON: " + e.getMessage());
        }
    }

    private static String normalize(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    private JsonElement get(String name, JsonElement empty, Predicate<JsonElement> hasType, String type) {
        readNames.add(normalize(name));
        JsonElement value = values.getOrDefault(normalize(name), empty);
        if (!hasType.test(value)) {
            throw ApiException.invalid("The field " + name + " must be " + type + ".");
        }
        return value;
    }

    private static boolean isText(JsonElement value) {
        return value instanceof JsonPrimitive primitive && primitive.isString();
    }

    String text(String name) {
        return get(name, new JsonPrimitive(""), Fields::isText, "a string").getAsString();
    }

    String text(String name, String ifEmpty) {
        return text(name).isEmpty() ? ifEmpty : text(name);
    }

    int number(String name) {
        return get(name, new JsonPrimitive(0), value -> value.toString().matches("\\d{1,9}"), "a non-negative integer")
                .getAsInt();
    }

    boolean flag(String name) {
        return get(name, new JsonPrimitive(false), value -> value.toString().matches("true|false"), "true or false")
                .getAsBoolean();
    }

    /** Reads a duration, which is either text or a number of nanoseconds. */
    Duration duration(String name) {
        JsonElement value = get(name, new JsonPrimitive(""), JsonElement::isJsonPrimitive, "a duration");
        return GoDuration.parse(name, value.getAsString() + (isText(value) ? "" : "ns"));
    }

    JsonObject object(String name) {
        return get(name, new JsonObject(), JsonElement::isJsonObject, "an object")
                .getAsJsonObject();
    }

    List<JsonElement> list(String name) {
        return get(name, new JsonArray(), JsonElement::isJsonArray, "an array")
                .getAsJsonArray()
                .asList();
    }

    List<String> texts(String name) {
        return texts(name, list(name));
    }

    static List<String> texts(String name, Collection<JsonElement> elements) {
        if (!elements.stream().allMatch(Fields::isText)) {
            throw ApiException.invalid("The values in " + name + " must be strings.");
        }
        return elements.stream().map(JsonElement::getAsString).toList();
    }

    Map<String, String> textMap(String name) {
        Map<String, String> map = new TreeMap<>();
        object(name).asMap().forEach((key, value) -> {
            map.put(key, value.isJsonNull() ? "" : texts(name, List.of(value)).getFirst());
        });
        return map;
    }

    /** Returns true if the field has a value. Clients send fields that they do not use with empty values. */
    boolean isSet(String name) {
        return !isEmpty(values.getOrDefault(normalize(name), JsonNull.INSTANCE));
    }

    static boolean isEmpty(JsonElement value) {
        return value instanceof JsonObject nested
                ? nested.asMap().values().stream().allMatch(Fields::isEmpty)
                : value.toString().matches("null|\"\"|\"0s\"|0|false|\\[]");
    }

    /** Returns true if the field is present, even with an empty value. */
    boolean has(String name) {
        return values.containsKey(normalize(name));
    }

    /** Accepts fields that have no effect. */
    void ignore(String... names) {
        Stream.of(names).map(Fields::normalize).forEach(readNames::add);
    }

    /** Accepts the fields if they have the given value. */
    void allowOnly(String value, String... names) {
        for (String name : names) {
            if (!text(name, value).equals(value)) {
                throw ApiException.unsupported("The field " + name + " can only be " + value + ".");
            }
        }
    }

    /** Refuses every field that has a value and was not read. */
    void refuseOthers() {
        for (String name : object.keySet()) {
            if (!readNames.contains(normalize(name)) && isSet(name)) {
                throw ApiException.unsupported("The field " + name + " is not supported. Omit it.");
            }
        }
    }
}
