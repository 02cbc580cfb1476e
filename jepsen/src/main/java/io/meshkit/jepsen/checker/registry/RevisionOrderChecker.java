package io.meshkit.jepsen.checker.registry;

import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.History;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the revisions in a fault test's history respect real time across all keys. A read that begins after a
 * response must see at least that response's revision (the event detail {@code rev}), and a change must get a higher,
 * unique one. An attempt is one operation of the history, with its call and its response.
 *
 * <p>Unlike a linearizability search, this takes a single pass, so it can check a history of any size.
 */
public final class RevisionOrderChecker extends Checker {
    /** The name of the counter of checked responses. The verdict is VALID only if it is not zero. */
    private static final String RESPONSES = "answers with a revision";

    public RevisionOrderChecker() {
        super("revision-order", RESPONSES);
    }

    @Override
    public boolean appliesTo(History history) {
        return history.events().stream()
                .anyMatch(event -> event.isFromClient()
                        && event.type() == EventType.OK
                        && JsonFields.isNumber(event.details().get("rev")));
    }

    @Override
    protected void check(History history, Findings findings) {
        Map<Integer, Attempt> byPosition = new HashMap<>();
        for (Attempt attempt : Attempt.fromHistory(history)) {
            if (attempt.isOk() && attempt.longDetail("rev") != null) {
                byPosition.put(attempt.operation().callPosition(), attempt);
                byPosition.put(attempt.operation().returnPosition(), attempt);
            }
        }
        Map<Attempt, Attempt> newestResponseAtCall = new HashMap<>();
        Map<Long, Attempt> changesByRevision = new HashMap<>();
        Attempt newestResponse = null;
        for (int position = 0; position < history.events().size(); position++) {
            Attempt attempt = byPosition.get(position);
            if (attempt == null) {
                continue;
            }
            if (position == attempt.operation().callPosition()) {
                if (newestResponse != null) {
                    newestResponseAtCall.put(attempt, newestResponse);
                }
                continue;
            }
            findings.count(RESPONSES, 1);
            checkOrder(findings, attempt, newestResponseAtCall.get(attempt));
            if (isChange(attempt)) {
                checkUnique(findings, attempt, changesByRevision.put(revision(attempt), attempt));
            }
            if (newestResponse == null || revision(attempt) > revision(newestResponse)) {
                newestResponse = attempt;
            }
        }
    }

    private static void checkOrder(Findings findings, Attempt attempt, @Nullable Attempt newestBeforeCall) {
        if (newestBeforeCall == null) {
            return;
        }
        boolean isRead = attempt.isRead();
        if (isRead && revision(attempt) < revision(newestBeforeCall)) {
            findings.violation(
                    "a read returned a stale revision",
                    Attempt.events(newestBeforeCall, attempt),
                    "revision " + revision(newestBeforeCall)
                            + " had been returned before the read began, which shows revision " + revision(attempt));
        } else if (isChange(attempt) && revision(attempt) <= revision(newestBeforeCall)) {
            findings.violation(
                    "a change got a revision out of order",
                    Attempt.events(newestBeforeCall, attempt),
                    "revision " + revision(newestBeforeCall)
                            + " had been returned before the change began, which got revision " + revision(attempt));
        }
    }

    private static void checkUnique(Findings findings, Attempt attempt, @Nullable Attempt earlierChange) {
        if (earlierChange == null || sameRequest(attempt, earlierChange)) {
            return;
        }
        List<Event> events = Attempt.events(earlierChange, attempt);
        findings.violation("two changes have the same revision", events, "both got revision " + revision(attempt));
    }

    /** Returns true if both attempts have the same request id, which the detail {@code idem} holds. */
    private static boolean sameRequest(Attempt attempt, Attempt earlierChange) {
        String request = attempt.stringDetail("idem");
        return request != null && request.equals(earlierChange.stringDetail("idem"));
    }

    /**
     * Returns true for a successful change. Excludes list-append transactions ("txn"), and also deduplicated retries
     * and no-ops, which return an old revision.
     */
    static boolean isChange(Attempt attempt) {
        return !attempt.isRead()
                && !attempt.opName().equals("txn")
                && attempt.isOkWithChange()
                && attempt.detail("replayed") == null;
    }

    private static long revision(Attempt attempt) {
        Long revision = attempt.longDetail("rev");
        if (revision == null) {
            throw new IllegalStateException("no revision: " + attempt);
        }
        return revision;
    }
}
