package io.meshkit.jepsen.checker;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.meshkit.jepsen.history.HistoryException;
import org.jspecify.annotations.Nullable;

/**
 * Reads typed values from the JSON events of a fault test's history. Types are checked, because a history may be
 * written by hand or by another tool.
 */
public final class JsonFields {
    private JsonFields() {}

    public static boolean isNumber(@Nullable JsonElement element) {
        return element instanceof JsonPrimitive primitive && primitive.isNumber();
    }

    public static boolean isText(@Nullable JsonElement element) {
        return element instanceof JsonPrimitive primitive && primitive.isString();
    }

    /** Returns the element as a long, or null if it is not a number. */
    public static @Nullable Long asNumber(@Nullable JsonElement element) {
        return element != null && isNumber(element) ? (Long) element.getAsLong() : null;
    }

    /** Returns the element as a string, or null if it is not one. */
    public static @Nullable String asText(@Nullable JsonElement element) {
        return element != null && isText(element) ? element.getAsString() : null;
    }

    /**
     * Returns a numeric field.
     *
     * @throws HistoryException if the field is missing or not a number
     */
    public static long number(JsonObject object, String name) {
        Long number = asNumber(object.get(name));
        if (number == null) {
            throw new HistoryException(name + " must be a number in " + object);
        }
        return number;
    }

    /**
     * Returns the element as an object.
     *
     * @throws HistoryException if it is not one
     */
    public static JsonObject object(JsonElement element) {
        if (element instanceof JsonObject object) {
            return object;
        }
        throw new HistoryException("must be an object: " + element);
    }

    /** Returns a string field, or an empty string if the field is missing or not a string. */
    public static String text(JsonObject object, String name) {
        String text = asText(object.get(name));
        return text == null ? "" : text;
    }
}
