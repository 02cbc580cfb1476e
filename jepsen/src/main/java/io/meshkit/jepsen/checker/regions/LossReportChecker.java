package io.meshkit.jepsen.checker.regions;

import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.checker.regions.ReplicationHistory.Change;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks in the history (the recorded events) of a multi-region fault test that data loss is reported accurately. A
 * forced failover loses the changes that had not been replicated yet, and the former primary region lists them
 * afterwards. The lists must contain exactly the lost changes, and the reported counts must match.
 */
public final class LossReportChecker extends Checker {
    /** The counter that must be positive for a VALID verdict, so that a run without changes does not pass. */
    private static final String CHANGES = "changes";

    public LossReportChecker() {
        super("losses-are-listed", CHANGES);
    }

    @Override
    protected void check(History history, Findings findings) {
        ReplicationHistory replication = new ReplicationHistory(history);
        Set<Change> unreportedLosses = new LinkedHashSet<>();
        // A change is lost if it did not survive and was made under a primary that a forced failover replaced.
        replication.changesByPosition.values().stream()
                .filter(change -> !replication.hasSurvived(change) && replication.mayBeLost(change))
                .forEach(unreportedLosses::add);
        findings.count(CHANGES, replication.changesByPosition.size()).count("lost", unreportedLosses.size());
        // Without the regions' audit logs, there is nothing to compare the reports with.
        if (replication.auditLogsByRegion.isEmpty()) {
            return;
        }
        // Each "lost" event holds a former primary's list of lost changes, and the number of records that it reported.
        for (Event lossReport : replication.eventsNamed("lost")) {
            findings.count("lists", 1);
            long records = 0;
            for (Change change : ReplicationHistory.reportedLosses(lossReport)) {
                // The sequence number advances by one for each record that a change writes.
                records += change.after().sequence() - change.before().sequence();
                if (!unreportedLosses.remove(change)) {
                    findings.violation(
                            "the loss report lists a change twice, or one that was not lost",
                            List.of(lossReport),
                            change.toString());
                }
            }
            if (records != JsonFields.number(JsonFields.object(lossReport.value()), "records")) {
                findings.violation(
                        "the loss report's count does not match its list of changes",
                        List.of(lossReport),
                        "the list has " + records);
            }
        }
        unreportedLosses.forEach(change -> findings.violation(
                "a lost change is missing from the loss report", replication.sourceEvents(change), change.toString()));
    }
}
