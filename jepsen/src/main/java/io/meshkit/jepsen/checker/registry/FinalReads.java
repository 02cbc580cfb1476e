package io.meshkit.jepsen.checker.registry;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The data that a fault test read from every node after the load and the faults had ended, parsed from the history's
 * {@code final} events. Checkers use it as the reference for what actually happened.
 *
 * @param audits the audit logs, by node and revision
 * @param states the events that contain a node's complete state
 * @param hashes the events that contain a node's state hashes
 * @param anyReadFailed whether any of the reads failed
 */
record FinalReads(
        Map<String, TreeMap<Long, AuditRow>> audits, List<Event> states, List<Event> hashes, boolean anyReadFailed) {
    private static final String FINAL_PROCESS = "final";

    /**
     * Parses the final reads from a history.
     *
     * @throws io.meshkit.jepsen.history.HistoryException if the events are malformed
     */
    static FinalReads parse(History history) {
        TreeMap<String, TreeMap<Long, AuditRow>> audits = new TreeMap<>();
        List<Event> states = new ArrayList<>();
        List<Event> hashes = new ArrayList<>();
        boolean anyReadFailed = false;
        for (Event event : history.events()) {
            if (!event.process().equals(FINAL_PROCESS)) {
                continue;
            }
            switch (event.opName()) {
                case "audit" -> {
                    TreeMap<Long, AuditRow> rows = audits.computeIfAbsent(nodeOf(event), unusedKey -> new TreeMap<>());
                    if (event.value() instanceof JsonArray array) {
                        for (JsonElement element : array) {
                            AuditRow row = AuditRow.parse(element, event);
                            rows.put(row.revision(), row);
                        }
                    }
                }
                case "state" -> states.add(event);
                case "hash" -> hashes.add(event);
                case "unreadable" -> anyReadFailed = true;
                default -> {}
            }
        }
        return new FinalReads(audits, states, hashes, anyReadFailed);
    }

    static String nodeOf(Event event) {
        return JsonFields.text(event.details(), "node");
    }

    /** Returns the audit log that reaches the highest revision, or an empty map if none was read. */
    TreeMap<Long, AuditRow> longestAudit() {
        TreeMap<Long, AuditRow> longest = new TreeMap<>();
        for (TreeMap<Long, AuditRow> rows : audits.values()) {
            if (!rows.isEmpty() && (longest.isEmpty() || rows.lastKey() > longest.lastKey())) {
                longest = rows;
            }
        }
        return longest;
    }
}
