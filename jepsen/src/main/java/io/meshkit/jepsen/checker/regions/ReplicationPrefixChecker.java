package io.meshkit.jepsen.checker.regions;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.checker.regions.ReplicationHistory.Change;
import io.meshkit.jepsen.checker.regions.ReplicationHistory.Position;
import io.meshkit.jepsen.checker.regions.ReplicationHistory.Row;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks in the recorded history of a multi-region fault test that regions replicate correctly. Each region must apply
 * the other's changes in order, exactly once and unaltered, so that it always holds a prefix of them.
 *
 * <p>A position (failover epoch and sequence number) identifies a point in the stream of changes. Every snapshot that
 * the test took of a region's records must equal the result of the changes up to the region's position at that time.
 */
public final class ReplicationPrefixChecker extends Checker {
    private static final String REPLICATED_CHANGES = "replicated changes";

    public ReplicationPrefixChecker() {
        // The verdict is valid only if at least one replicated change was checked.
        super("target-is-prefix", REPLICATED_CHANGES);
    }

    @Override
    protected void check(History history, Findings findings) {
        ReplicationHistory replication = new ReplicationHistory(history);
        replication.auditLogsByRegion.forEach((region, log) -> checkLog(findings, replication, region, log));
        for (Event snapshot : replication.eventsNamed("records")) {
            long revision = JsonFields.number(JsonFields.object(snapshot.value()), "rev");
            Change lastChange = null;
            for (Row row : replication.auditLogsByRegion.getOrDefault(ReplicationHistory.region(snapshot), List.of())) {
                lastChange = row.revision() <= revision ? row.change() : lastChange;
            }
            // Skip the snapshot if its position is unknown: no change precedes it, or the region has just rejoined by
            // copying all records.
            if (lastChange != null) {
                checkSnapshot(findings, replication, snapshot, lastChange.after());
            }
        }
        List<Event> finalSnapshots = replication.eventsNamed("last-records");
        finalSnapshots.forEach(snapshot -> checkSnapshot(findings, replication, snapshot, replication.finalPosition()));
        if (finalSnapshots.size() < replication.auditLogsByRegion.size()) {
            findings.markUnknown("the history lacks the final state of a region");
        }
    }

    private static void checkLog(Findings findings, ReplicationHistory replication, String region, List<Row> log) {
        Change previous = null;
        for (Row row : log) {
            Change change = row.change();
            if (change != null) {
                // Count only the changes that came from another region.
                findings.count(REPLICATED_CHANGES, change.origin().equals(region) ? 0 : 1);
                Change original = replication.changesByPosition.get(change.after());
                if (!change.equals(original)) {
                    findings.violation(
                            "a region has a change that its origin does not have",
                            List.of(row.event()),
                            region + " has " + change + ", but the origin wrote " + original);
                } else if (previous != null && !previous.after().equals(change.before())) {
                    findings.violation(
                            "a change was skipped or repeated",
                            List.of(row.event()),
                            region + " went from " + previous.after() + " to " + change + ", which follows "
                                    + change.before());
                }
            }
            previous = change;
        }
    }

    private static void checkSnapshot(
            Findings findings, ReplicationHistory replication, Event snapshot, Position position) {
        Map<String, JsonElement> expected = new TreeMap<>();
        for (Change change : replication.changesUpTo(position)) {
            change.writes().forEach(write -> expected.put(JsonFields.text(write, "key"), write.get("value")));
        }
        // A null value is a deletion.
        expected.values().removeIf(value -> value == null || value.isJsonNull());
        JsonObject actualRecords =
                JsonFields.object(JsonFields.object(snapshot.value()).get("state"));
        findings.count("states compared", 1);
        Stream.concat(expected.keySet().stream(), actualRecords.keySet().stream())
                .filter(key -> !Objects.equals(expected.get(key), actualRecords.get(key)))
                .findFirst()
                .ifPresent(key -> findings.violation(
                        "a region's records do not match its replication position",
                        List.of(snapshot),
                        "at " + position + " " + key + " should be " + expected.get(key) + ", but is "
                                + actualRecords.get(key)));
    }
}
