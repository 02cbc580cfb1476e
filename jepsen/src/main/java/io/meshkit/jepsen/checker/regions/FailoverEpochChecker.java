package io.meshkit.jepsen.checker.regions;

import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.checker.regions.ReplicationHistory.Change;
import io.meshkit.jepsen.checker.regions.ReplicationHistory.Promotion;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks failover epochs in the history (the recorded operations and events) of a multi-region fault test. One region,
 * the primary, accepts writes. Promoting a region to primary starts a new epoch, like a Raft term. Each promotion must
 * increase the epoch, only an epoch's primary may write under it, and a write that begins after a promotion must not be
 * accepted under an earlier epoch.
 *
 * <p>The exception is a primary that was replaced by a forced failover. It accepts writes until it learns of the
 * failover, and must then report each of them as lost.
 */
public final class FailoverEpochChecker extends Checker {
    private static final String ACCEPTED_WRITES = "accepted writes";

    public FailoverEpochChecker() {
        super("old-epochs-refused", ACCEPTED_WRITES);
    }

    @Override
    protected void check(History history, Findings findings) {
        ReplicationHistory replication = new ReplicationHistory(history);
        long previousEpoch = 0;
        for (Event promotionEvent : replication.eventsNamed("promoted")) {
            long epoch = JsonFields.number(JsonFields.object(promotionEvent.value()), "epoch");
            if (epoch <= previousEpoch) {
                findings.violation(
                        "a promotion did not increase the epoch",
                        List.of(promotionEvent),
                        "the previous epoch was " + previousEpoch);
            }
            previousEpoch = epoch;
        }
        Set<Change> reportedAsLost = new HashSet<>();
        replication
                .eventsNamed("lost")
                .forEach(lossReport -> reportedAsLost.addAll(ReplicationHistory.reportedLosses(lossReport)));
        for (Attempt attempt : Attempt.fromHistory(history)) {
            replication
                    .changesMadeBy(attempt)
                    .forEach(change ->
                            checkWrite(findings, replication, attempt, change, reportedAsLost.contains(change)));
        }
    }

    private static void checkWrite(
            Findings findings, ReplicationHistory replication, Attempt attempt, Change change, boolean reportedAsLost) {
        findings.count(ACCEPTED_WRITES, 1);
        // change.after() is the replication position that the write produced, and origin() the region that wrote it.
        Promotion promotion = replication.promotions.get(change.after().epoch());
        if (promotion == null || !promotion.region().equals(change.origin())) {
            findings.violation(
                    "a region wrote in an epoch in which it was not the primary", attempt.events(), change.toString());
            return;
        }
        Map.Entry<Long, Promotion> nextPromotion = replication.promotions.higherEntry(promotion.epoch());
        // The write is valid if it was invoked before the next promotion. index() is an event's position in the
        // history.
        if (nextPromotion == null
                || attempt.invocation().index()
                        < nextPromotion.getValue().event().index()) {
            return;
        }
        // The allowed exception: a primary replaced by force accepted the write, and later reported it as lost.
        if (nextPromotion.getValue().forced() && reportedAsLost) {
            findings.count("taken by a primary that was cut off, and listed", 1);
        } else {
            findings.violation(
                    "a write was accepted under an old epoch",
                    List.of(nextPromotion.getValue().event(), attempt.invocation()),
                    change + " began after epoch " + nextPromotion.getKey());
        }
    }
}
