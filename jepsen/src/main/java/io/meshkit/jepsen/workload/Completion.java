package io.meshkit.jepsen.workload;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.v1.MutationResult;

/**
 * The outcome of an operation in a fault test, in the form in which the history records it.
 *
 * @param type OK, FAIL, or INFO if the outcome is unknown
 * @param value the value that was read, or otherwise the invocation's argument
 * @param details additional fields of the completion event
 */
public record Completion(EventType type, JsonElement value, JsonObject details) {
    public Completion(EventType type, JsonElement value) {
        this(type, value, new JsonObject());
    }

    /**
     * Returns a successful mutation's completion. Its details hold the revision, and say if nothing changed or if the
     * registry returned the stored result of an earlier attempt ("replayed").
     */
    public static Completion succeeded(JsonElement value, MutationResult result) {
        Completion completion = new Completion(EventType.OK, value).withDetail("rev", result.getRevision());
        if (!result.getChanged()) {
            completion.details().addProperty("changed", false);
        }
        if (result.getReplayed()) {
            completion.details().addProperty("replayed", true);
        }
        return completion;
    }

    /** Returns the completion of an operation that certainly had no effect. */
    static Completion failed(JsonElement value, String error) {
        return new Completion(EventType.FAIL, value, JsonObjects.of("error", error));
    }

    /** Adds a detail and returns this completion. */
    Completion withDetail(String name, long number) {
        details.addProperty(name, number);
        return this;
    }
}
