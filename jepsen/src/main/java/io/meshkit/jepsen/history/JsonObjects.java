package io.meshkit.jepsen.history;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;

/** Creates the small JSON objects that are the values and details of a history's events. */
public final class JsonObjects {
    private JsonObjects() {}

    /** Returns a new, mutable object. The value is a string, a number, a boolean or a JSON element. */
    public static JsonObject of(String name, Object value) {
        JsonObject object = new JsonObject();
        add(object, name, value);
        return object;
    }

    public static JsonObject of(String firstName, Object firstValue, String secondName, Object secondValue) {
        JsonObject object = of(firstName, firstValue);
        add(object, secondName, secondValue);
        return object;
    }

    private static void add(JsonObject object, String name, Object value) {
        switch (value) {
            case String text -> object.addProperty(name, text);
            case Number number -> object.addProperty(name, number);
            case Boolean flag -> object.addProperty(name, flag);
            case JsonElement element -> object.add(name, element);
            default -> throw new IllegalArgumentException("not a JSON value: " + value);
        }
    }
}
