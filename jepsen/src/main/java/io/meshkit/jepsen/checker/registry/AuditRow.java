package io.meshkit.jepsen.checker.registry;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.HistoryException;
import java.util.Collections;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * The changes of one registry revision, as recorded in a test history from the audit log or from a watch. Checkers
 * compare these rows with what the clients observed.
 *
 * @param requestId the id of the request that caused the change, or empty
 * @param changes the new values by key, with JSON null for a deletion
 * @param source the history event that contains the row
 */
record AuditRow(long revision, String requestId, SequencedMap<String, JsonElement> changes, Event source) {
    AuditRow {
        changes = Collections.unmodifiableSequencedMap(new TreeMap<>(changes));
    }

    /**
     * Parses a row.
     *
     * @throws HistoryException if the JSON is malformed
     */
    static AuditRow parse(JsonElement element, Event source) {
        JsonObject row = JsonFields.object(element);
        TreeMap<String, JsonElement> changes = new TreeMap<>();
        if (!(row.get("changes") instanceof JsonArray changeArray)) {
            throw new HistoryException("changes must be an array in " + row);
        }
        for (JsonElement changeElement : changeArray) {
            JsonObject change = JsonFields.object(changeElement);
            JsonElement value = change.get("value");
            if (changes.put(JsonFields.text(change, "key"), value == null ? JsonNull.INSTANCE : value) != null) {
                throw new HistoryException("one key changes twice in " + row);
            }
        }
        return new AuditRow(JsonFields.number(row, "rev"), JsonFields.text(row, "request"), changes, source);
    }

    /** Returns the changes that a watch on the key would receive, or all of them if the key is empty. */
    SequencedMap<String, JsonElement> changesForWatchOn(String key) {
        if (key.isEmpty()) {
            return changes;
        }
        TreeMap<String, JsonElement> matchingChanges = new TreeMap<>();
        JsonElement value = changes.get(key);
        if (value != null) {
            matchingChanges.put(key, value);
        }
        return matchingChanges;
    }

    @Override
    public String toString() {
        return "revision " + revision + " " + changes + (requestId.isEmpty() ? "" : " by request " + requestId);
    }
}
