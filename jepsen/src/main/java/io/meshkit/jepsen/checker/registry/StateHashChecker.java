package io.meshkit.jepsen.checker.registry;

import com.google.gson.JsonObject;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import java.util.List;
import java.util.TreeMap;

/**
 * Checks that the replicas did not diverge in a fault test: nodes that ended at the same revision must have reported
 * the same hashes of their state and their audit log.
 */
public final class StateHashChecker extends Checker {
    private static final String COMPARISONS = "hashes compared";

    public StateHashChecker() {
        // The verdict is inconclusive if no hashes were compared.
        super("state-hash", COMPARISONS);
    }

    @Override
    public boolean appliesTo(History history) {
        FinalReads finalReads = FinalReads.parse(history);
        return finalReads.anyReadFailed() || !finalReads.hashes().isEmpty();
    }

    @Override
    protected void check(History history, Findings findings) {
        TreeMap<Long, Event> firstReportByRevision = new TreeMap<>();
        for (Event event : FinalReads.parse(history).hashes()) {
            JsonObject hash = JsonFields.object(event.value());
            Event firstReport = firstReportByRevision.putIfAbsent(JsonFields.number(hash, "rev"), event);
            if (firstReport == null) {
                continue;
            }
            findings.count(COMPARISONS, 1);
            if (!hash.equals(firstReport.value())) {
                findings.violation(
                        "two nodes differ at the same revision",
                        List.of(firstReport, event),
                        FinalReads.nodeOf(firstReport) + " and " + FinalReads.nodeOf(event) + " have different states");
            }
        }
    }
}
