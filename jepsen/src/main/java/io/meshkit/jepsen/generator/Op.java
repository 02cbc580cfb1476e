package io.meshkit.jepsen.generator;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * An operation that a fault-test workload is about to invoke, in the form in which the history records it.
 *
 * @param f the operation's name, as in Jepsen, for example {@code read} or {@code cas}
 * @param value its argument
 * @param details additional fields of the invocation event
 */
public record Op(String f, @Nullable String key, JsonElement value, JsonObject details) {
    public Op(String f, @Nullable String key, JsonElement value) {
        this(f, key, value, new JsonObject());
    }

    /** Creates an operation without an argument. */
    public Op(String f, @Nullable String key) {
        this(f, key, JsonNull.INSTANCE);
    }

    /** Adds a detail, and returns this operation. */
    public Op with(String name, String text) {
        details.addProperty(name, text);
        return this;
    }

    public Op with(String name, long number) {
        details.addProperty(name, number);
        return this;
    }
}
