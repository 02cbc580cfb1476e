package io.meshkit.jepsen.checker.regions;

import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.checker.regions.ReplicationHistory.Change;
import io.meshkit.jepsen.history.History;
import java.util.List;

/**
 * Checks in the history of a multi-region fault test that only a forced failover, which does not wait for replication,
 * loses changes. It also checks that every acknowledged write was applied, that no rejected write was, and that no
 * write appears twice among the changes that survived all failovers.
 */
public final class NoLossChecker extends Checker {
    private static final String ACKNOWLEDGED_WRITES = "acknowledged writes";

    public NoLossChecker() {
        super("planned-loses-nothing", ACKNOWLEDGED_WRITES);
    }

    @Override
    protected void check(History history, Findings findings) {
        ReplicationHistory replication = new ReplicationHistory(history);
        if (replication.auditLogsByRegion.isEmpty()) {
            return;
        }
        for (Change change : replication.changesByPosition.values()) {
            // A change has survived if it is part of the final data. Only a forced failover may discard one.
            if (!replication.hasSurvived(change) && !replication.mayBeLost(change)) {
                findings.violation(
                        "a change was lost without a forced failover",
                        replication.sourceEvents(change),
                        change + " is not in the history of the final position " + replication.finalPosition());
            }
        }
        for (Attempt attempt : Attempt.fromHistory(history)) {
            List<Change> effects = replication.changesMadeBy(attempt);
            findings.count(ACKNOWLEDGED_WRITES, attempt.isOk() ? 1 : 0);
            if (attempt.isOkWithChange() && effects.stream().noneMatch(change -> matchesRequest(change, attempt))) {
                findings.violation(
                        "an acknowledged write is in no region's log",
                        attempt.events(),
                        "changes with its request id: " + effects);
            } else if (attempt.isFail() && !effects.isEmpty()) {
                findings.violation("a rejected write was applied", attempt.events(), effects.toString());
            } else if (effects.stream().filter(replication::hasSurvived).count() > 1) {
                findings.violation("a write was applied twice", attempt.events(), effects.toString());
            }
        }
    }

    private static boolean matchesRequest(Change change, Attempt attempt) {
        return change.writes().stream()
                .anyMatch(write -> JsonFields.text(write, "key").equals(attempt.key())
                        && attempt.argument().equals(write.get("value")));
    }
}
