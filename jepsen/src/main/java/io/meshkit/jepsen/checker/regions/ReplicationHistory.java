package io.meshkit.jepsen.checker.regions;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.HistoryException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs what each region wrote from the history (the recorded events) of a multi-region fault test, for the
 * replication checkers. Every change has a replication position (failover epoch and sequence number) and names the
 * position before it, so the changes form a tree. The branch that leads to the greatest position has survived, and all
 * other changes were lost in a failover. Losses are thus derived from the regions' audit logs, independently of what
 * the regions report as lost.
 */
final class ReplicationHistory {
    record Position(long epoch, long sequence) implements Comparable<Position> {
        static Position parse(@Nullable JsonElement json) {
            if (json instanceof JsonArray pair
                    && pair.size() == 2
                    && pair.asList().stream().allMatch(JsonFields::isNumber)) {
                return new Position(pair.get(0).getAsLong(), pair.get(1).getAsLong());
            }
            throw new HistoryException("a position must be [epoch, sequence]: " + json);
        }

        @Override
        public int compareTo(Position other) {
            return epoch == other.epoch ? Long.compare(sequence, other.sequence) : Long.compare(epoch, other.epoch);
        }

        @Override
        public String toString() {
            return epoch + "/" + sequence;
        }
    }

    /**
     * A replicated change, which is identical in all regions that have it. {@code origin} is the region that wrote it.
     */
    record Change(String origin, Position before, Position after, String requestId, List<JsonObject> writes) {
        static Change parse(JsonObject json) {
            Change change = new Change(
                    JsonFields.text(json, "origin"),
                    Position.parse(json.get("before")),
                    Position.parse(json.get("after")),
                    JsonFields.text(json, "request"),
                    objects(json.get("changes")));
            if (change.after.compareTo(change.before) <= 0) {
                throw new HistoryException("a change must advance the position: " + json);
            }
            return change;
        }

        @Override
        public String toString() {
            return requestId + " of " + origin + " at " + after + " " + writes;
        }
    }

    /**
     * An entry of a region's audit log. The change is null if the entry marks that the region rejoined the replication
     * by copying all records.
     *
     * @param event the history event that contains the audit log
     */
    record Row(Event event, long revision, @Nullable Change change) {}

    /** A region's promotion to primary. {@code command} is the operator's command, and null for the first primary. */
    record Promotion(Event event, @Nullable Event command, String region, long epoch, boolean forced) {}

    final Map<String, List<Row>> auditLogsByRegion = new TreeMap<>();
    final NavigableMap<Long, Promotion> promotions = new TreeMap<>();
    /** All changes by position, as the region that originated them recorded them. */
    final NavigableMap<Position, Change> changesByPosition = new TreeMap<>();

    private final List<Event> regionEvents;
    private final Map<String, List<Change>> changesByRequestId = new HashMap<>();
    private final Map<Position, Event> sourceEventByPosition = new HashMap<>();
    private final Set<Position> survivingPositions = new HashSet<>();

    ReplicationHistory(History history) {
        regionEvents = history.events().stream()
                .filter(event -> event.process().equals("regions"))
                .toList();
        Event command = null;
        for (Event event : regionEvents) {
            // "log" holds a region's audit log, "promote" is the operator's command, and "promoted" is its result.
            switch (event.opName()) {
                case "log" -> readAuditLog(event);
                case "promote" -> command = event;
                case "promoted" -> {
                    JsonObject value = JsonFields.object(event.value());
                    long epoch = JsonFields.number(value, "epoch");
                    promotions.putIfAbsent(
                            epoch,
                            new Promotion(
                                    event,
                                    command,
                                    region(event),
                                    epoch,
                                    new JsonPrimitive(true).equals(value.get("forced"))));
                }
                default -> {}
            }
        }
        changesUpTo(finalPosition()).forEach(change -> survivingPositions.add(change.after()));
    }

    private void readAuditLog(Event event) {
        for (JsonObject entry : objects(event.value())) {
            Change change = entry.has("origin") ? Change.parse(entry) : null;
            auditLogsByRegion
                    .computeIfAbsent(region(event), unusedKey -> new ArrayList<>())
                    .add(new Row(event, JsonFields.number(entry, "rev"), change));
            if (change != null
                    && change.origin().equals(region(event))
                    && changesByPosition.putIfAbsent(change.after(), change) == null) {
                sourceEventByPosition.put(change.after(), event);
                changesByRequestId
                        .computeIfAbsent(change.requestId(), unusedKey -> new ArrayList<>())
                        .add(change);
            }
        }
    }

    static String region(Event event) {
        return String.valueOf(event.key());
    }

    static List<JsonObject> objects(@Nullable JsonElement json) {
        if (json instanceof JsonArray array) {
            return array.asList().stream().map(JsonFields::object).toList();
        }
        throw new HistoryException("must be an array: " + json);
    }

    /** Returns the changes that a region itself reported as lost, in a {@code lost} event. */
    static List<Change> reportedLosses(Event lossReport) {
        return objects(JsonFields.object(lossReport.value()).get("entries")).stream()
                .map(Change::parse)
                .toList();
    }

    List<Event> eventsNamed(String opName) {
        return regionEvents.stream()
                .filter(event -> event.opName().equals(opName))
                .toList();
    }

    Position finalPosition() {
        return changesByPosition.isEmpty() ? new Position(0, 0) : changesByPosition.lastKey();
    }

    /** Returns the chain of changes that leads to the position, oldest first. */
    List<Change> changesUpTo(Position position) {
        List<Change> chain = new ArrayList<>();
        for (Change change = changesByPosition.get(position);
                change != null;
                change = changesByPosition.get(change.before())) {
            chain.add(change);
        }
        return chain.reversed();
    }

    /**
     * Returns the changes that a client's request made, found by its request id (the {@code idem} detail). There are
     * several if the request was retried after a failover had lost its change.
     */
    List<Change> changesMadeBy(Attempt attempt) {
        return changesByRequestId.getOrDefault(attempt.stringDetail("idem"), List.of());
    }

    boolean hasSurvived(Change change) {
        return survivingPositions.contains(change.after());
    }

    /** Returns true if a forced failover, which may lose unreplicated changes, ended the change's epoch. */
    boolean mayBeLost(Change change) {
        Map.Entry<Long, Promotion> next = promotions.higherEntry(change.after().epoch());
        return next != null && next.getValue().forced();
    }

    /** Returns the history event whose audit log contains the change. */
    List<Event> sourceEvents(Change change) {
        return List.of(Objects.requireNonNull(sourceEventByPosition.get(change.after())));
    }
}
