package io.meshkit.jepsen.sim;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records what the simulation's clients and watches observe, in simulated time. It uses the same history format as the
 * tests against real processes, so the same checkers apply. Not thread-safe.
 */
final class SimHistory {
    private final List<Event> events = new ArrayList<>();
    private long stepCount;
    private long nanos;

    /** Begins a step. Steps at the same simulated time get timestamps one nanosecond apart. */
    void beginStep(long nowNanos) {
        stepCount++;
        nanos = nowNanos + stepCount;
    }

    long size() {
        return events.size();
    }

    @Nullable
    Event last() {
        return events.isEmpty() ? null : events.getLast();
    }

    void add(
            String process,
            EventType type,
            String operationName,
            @Nullable String key,
            JsonElement value,
            JsonObject details) {
        events.add(new Event(events.size(), nanos, process, type, operationName, key, value, details));
    }

    History toHistory() {
        return new History(events);
    }

    /** Returns the history without the client operations whose names do not match. */
    History filter(Predicate<String> operationFilter) {
        return new History(events.stream()
                .filter(event -> !event.isFromClient() || operationFilter.test(event.opName()))
                .toList());
    }

    static JsonObject auditEntryToJson(AuditEntry entry) {
        JsonObject row = JsonObjects.of("rev", entry.getRevision(), "request", entry.getRequestId());
        JsonArray changes = new JsonArray();
        for (RecordChange change : entry.getChangesList()) {
            JsonObject changeJson = new JsonObject();
            changeJson.addProperty("key", key(change.getKind(), change.getName()));
            changeJson.add("value", change.hasAfter() ? value(change.getAfter()) : JsonNull.INSTANCE);
            changes.add(changeJson);
        }
        row.add("changes", changes);
        return row;
    }

    /** Returns the key under which a registry record appears in the history. */
    static String key(String kind, String name) {
        return kind.equals("config") ? name : kind + ":" + name;
    }

    static JsonElement value(RegistryRecord record) {
        return switch (record.getRecordCase()) {
            case CONFIG ->
                new JsonPrimitive(SimRequests.value(
                        EncodedDocuments.toParsedForm(record.getConfig()).getDocument()));
            case SHARD -> ownerToJson(record.getShard());
            default -> new JsonPrimitive(record.getRecordCase().name());
        };
    }

    static JsonObject ownerToJson(Shard shard) {
        return JsonObjects.of("owner", shard.getOwnerNodeId(), "epoch", shard.getOwnerEpoch());
    }
}
