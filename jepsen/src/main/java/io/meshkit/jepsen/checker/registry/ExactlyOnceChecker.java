package io.meshkit.jepsen.checker.registry;

import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Checks that retries in a fault test were idempotent. It groups the recorded client attempts by request id (the event
 * detail {@code idem}), and compares each group with the registry's audit log. A request must take effect at most once:
 * exactly once if any attempt reported a change, and never if all were rejected. An acknowledged attempt must also
 * report the revision (the detail {@code rev}) that the audit log has for the request.
 */
public final class ExactlyOnceChecker extends Checker {
    private static final String REQUESTS = "request ids";

    public ExactlyOnceChecker() {
        super("exactly-once", REQUESTS);
    }

    @Override
    public boolean appliesTo(History history) {
        return history.events().stream()
                        .anyMatch(
                                event -> event.isFromClient() && event.details().has("idem"))
                && !FinalReads.parse(history).longestAudit().isEmpty();
    }

    @Override
    protected void check(History history, Findings findings) {
        // The longest of the audit logs that were read at the end of the test, by revision.
        TreeMap<Long, AuditRow> audit = FinalReads.parse(history).longestAudit();
        if (audit.isEmpty()) {
            findings.markUnknown("no audit log was read at the end");
            return;
        }
        TreeMap<String, List<AuditRow>> effects = new TreeMap<>();
        audit.values()
                .forEach(row -> effects.computeIfAbsent(row.requestId(), unusedKey -> new ArrayList<>())
                        .add(row));
        Attempt.byRequestId(history).forEach((requestId, attempts) -> {
            findings.count(REQUESTS, 1).count("attempts", attempts.size());
            if (attempts.size() > 1) {
                findings.count("request ids sent more than once", 1);
            }
            checkRequest(findings, requestId, attempts, effects.getOrDefault(requestId, List.of()), audit);
        });
    }

    private static void checkRequest(
            Findings findings,
            String requestId,
            List<Attempt> attempts,
            List<AuditRow> effects,
            TreeMap<Long, AuditRow> audit) {
        List<Attempt> attemptsWithChange =
                attempts.stream().filter(Attempt::isOkWithChange).toList();
        if (effects.size() > 1) {
            reportViolation(
                    findings, "request " + requestId + " was applied " + effects.size() + " times", attempts, effects);
        } else if (effects.isEmpty() && !attemptsWithChange.isEmpty()) {
            Long revision = attemptsWithChange.getFirst().longDetail("rev");
            if (revision != null && revision < audit.firstKey()) {
                findings.markUnknown("the audit log no longer has revision " + revision + " of request " + requestId);
            } else {
                reportViolation(
                        findings, "request " + requestId + " was acknowledged but never applied", attempts, effects);
            }
        } else if (!effects.isEmpty() && attempts.stream().allMatch(Attempt::isFail)) {
            reportViolation(findings, "request " + requestId + " was rejected but applied", attempts, effects);
        }
        for (Attempt attempt : attemptsWithChange) {
            Long revision = attempt.longDetail("rev");
            boolean hasWrongRevision = effects.size() == 1
                    && revision != null
                    && !Objects.equals(revision, effects.getFirst().revision());
            if (hasWrongRevision) {
                reportViolation(
                        findings,
                        "request " + requestId + " returned a revision other than the one at which it was applied",
                        List.of(attempt),
                        effects);
            }
        }
    }

    private static void reportViolation(
            Findings findings, String description, List<Attempt> attempts, List<AuditRow> effects) {
        List<Event> events = Attempt.events(attempts.toArray(Attempt[]::new));
        String conclusion = effects.isEmpty() ? "the audit log has no entry for it" : "the audit log has " + effects;
        findings.violation(description, events, conclusion);
    }
}
