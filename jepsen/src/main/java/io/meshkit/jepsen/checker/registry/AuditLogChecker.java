package io.meshkit.jepsen.checker.registry;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the audit logs that a fault test read from all nodes at its end. An audit log has one row of changes for each
 * revision. Each log must have no gaps and agree with the others, replaying it must yield that node's final state, and
 * every change that was acknowledged to a client must appear in it.
 */
public final class AuditLogChecker extends Checker {
    /** The counter of checked rows. If it stays 0, the verdict is UNKNOWN rather than VALID. */
    private static final String ROWS = "audit rows";

    public AuditLogChecker() {
        super("audit-is-state", ROWS);
    }

    @Override
    public boolean appliesTo(History history) {
        return !FinalReads.parse(history).longestAudit().isEmpty();
    }

    @Override
    protected void check(History history, Findings findings) {
        FinalReads reads = FinalReads.parse(history);
        // The longest log is the reference for the other logs and for the acknowledged changes.
        TreeMap<Long, AuditRow> referenceLog = reads.longestAudit();
        reads.audits().forEach((node, rows) -> {
            findings.count(ROWS, rows.size());
            checkNoGaps(findings, node, rows);
            checkMatchesReference(findings, node, rows, referenceLog);
        });
        for (Event state : reads.states()) {
            checkReplayMatchesState(findings, state, reads.audits().get(FinalReads.nodeOf(state)));
        }
        if (!referenceLog.isEmpty()) {
            for (Attempt attempt : Attempt.fromHistory(history)) {
                checkAcknowledged(findings, attempt, referenceLog);
            }
        }
    }

    private static void checkNoGaps(Findings findings, String node, TreeMap<Long, AuditRow> rows) {
        AuditRow previousRow = null;
        for (AuditRow row : rows.values()) {
            if (previousRow != null && row.revision() != previousRow.revision() + 1) {
                findings.violation(
                        "the audit log of " + node + " has a gap",
                        List.of(row.source()),
                        "after " + previousRow + " comes " + row);
            }
            previousRow = row;
        }
    }

    private static void checkMatchesReference(
            Findings findings, String node, TreeMap<Long, AuditRow> rows, TreeMap<Long, AuditRow> referenceLog) {
        for (AuditRow row : rows.values()) {
            AuditRow referenceRow = referenceLog.get(row.revision());
            if (referenceRow == null) {
                continue;
            }
            boolean isSame = row.changes().equals(referenceRow.changes())
                    && row.requestId().equals(referenceRow.requestId());
            if (!isSame) {
                findings.violation(
                        "two audit logs differ",
                        List.of(referenceRow.source(), row.source()),
                        node + " has " + row + ", " + FinalReads.nodeOf(referenceRow.source()) + " has "
                                + referenceRow);
            }
        }
    }

    private static void checkReplayMatchesState(
            Findings findings, Event event, @Nullable TreeMap<Long, AuditRow> rows) {
        if (rows == null || rows.isEmpty()) {
            return;
        }
        JsonElement stateRevision = event.details().get("rev");
        long revision = JsonFields.isNumber(stateRevision) ? stateRevision.getAsLong() : rows.lastKey();
        if (rows.lastKey() < revision) {
            findings.markUnknown("the audit log of " + FinalReads.nodeOf(event)
                    + " ends before the node's final revision " + revision);
            return;
        }
        boolean startsAtFirstRevision = rows.firstKey() == 1;
        JsonObject state = JsonFields.object(event.value());
        TreeMap<String, AuditRow> lastChange = new TreeMap<>();
        for (AuditRow row : rows.headMap(revision, true).values()) {
            row.changes().keySet().forEach(key -> lastChange.put(key, row));
        }
        for (Map.Entry<String, AuditRow> lastChangeEntry : lastChange.entrySet()) {
            JsonElement expected = lastChangeEntry.getValue().changes().get(lastChangeEntry.getKey());
            JsonElement actual =
                    state.has(lastChangeEntry.getKey()) ? state.get(lastChangeEntry.getKey()) : JsonNull.INSTANCE;
            // Counts the keys whose replayed value was compared with the final state.
            findings.count("records replayed", 1);
            if (!Objects.equals(expected, actual)) {
                findings.violation(
                        "key " + lastChangeEntry.getKey() + " does not match the audit log",
                        List.of(lastChangeEntry.getValue().source()),
                        "the last change of " + FinalReads.nodeOf(event) + " is " + lastChangeEntry.getValue()
                                + ", its state has " + actual);
            }
        }
        // If the log goes back to revision 1, every key in the state must have a change in it.
        for (String key : state.keySet()) {
            if (startsAtFirstRevision && !lastChange.containsKey(key)) {
                findings.violation(
                        "key " + key + " exists, but the audit log has no change that created it",
                        List.of(),
                        FinalReads.nodeOf(event) + " has " + state.get(key) + " at revision " + revision);
            }
        }
    }

    private static void checkAcknowledged(Findings findings, Attempt attempt, TreeMap<Long, AuditRow> audit) {
        Long revision = attempt.longDetail("rev");
        JsonElement expected = newValue(attempt);
        if (revision == null || expected == null || !attempt.isOkWithChange() || revision < audit.firstKey()) {
            return;
        }
        findings.count("acknowledged changes", 1);
        AuditRow row = audit.get(revision);
        List<Event> events = new ArrayList<>(attempt.events());
        if (row == null) {
            findings.violation("an acknowledged change is lost", events, "the audit log has no revision " + revision);
        } else if (!expected.equals(row.changes().get(attempt.key()))) {
            findings.violation("an acknowledged change is lost", events, "the audit log has " + row);
        }
    }

    /** Returns the value that the operation wrote to its key, or null if it is not a kind of write. */
    private static @Nullable JsonElement newValue(Attempt attempt) {
        return switch (attempt.opName()) {
            case "write", "lock-write" -> attempt.argument();
            case "delete" -> JsonNull.INSTANCE;
            case "cas" -> attempt.argument() instanceof JsonArray pair && pair.size() == 2 ? pair.get(1) : null;
            default -> null;
        };
    }
}
