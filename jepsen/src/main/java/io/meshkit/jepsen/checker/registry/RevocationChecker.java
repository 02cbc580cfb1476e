package io.meshkit.jepsen.checker.registry;

import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.History;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks in a fault test's history that revoking access takes effect. Once the revocation of a principal (an
 * authenticated caller) has completed, none of its later calls may succeed, in real time or by revision, unless a new
 * grant may have been applied in between.
 *
 * <p>A grant with an unknown outcome could justify every later call. If the complete audit log is available, it
 * therefore decides whether and when such a grant was applied. The event details {@code rev} and {@code idem} are the
 * revision and the request id.
 */
public final class RevocationChecker extends Checker {
    /** The name of the counter of successful calls. The verdict is VALID only if it is not zero. */
    private static final String ACCEPTED_CALLS = "accepted calls";
    /** The errors for a revoked permission and for a revoked credential. */
    private static final Set<String> DENIAL_ERROR_CODES = Set.of("FORBIDDEN", "UNAUTHENTICATED");

    public RevocationChecker() {
        super("revocation-holds", ACCEPTED_CALLS);
    }

    @Override
    protected void check(History history, Findings findings) {
        new Analysis(history).checkCalls(findings);
    }

    /** The grants and revocations of one principal, each in order of the history. */
    private record AccessChanges(List<Attempt> grants, List<Attempt> revocations) {
        AccessChanges() {
            this(new ArrayList<>(), new ArrayList<>());
        }
    }

    private static final class Analysis {
        private final TreeMap<String, AccessChanges> accessChangesByPrincipal = new TreeMap<>();
        private final List<Attempt> authenticatedCalls = new ArrayList<>();
        /** Revisions by request id, from the audit log. */
        private final Map<String, Long> revisionsByRequestId = new HashMap<>();
        /** If the audit log is complete, a request id that it lacks was never applied. */
        private final boolean isAuditComplete;

        Analysis(History history) {
            long highestSeenRevision = 0;
            for (Attempt attempt : Attempt.fromHistory(history)) {
                switch (attempt.opName()) {
                    case "rbac-grant" -> accessChangesOf(attempt.key()).grants.add(attempt);
                    case "rbac-revoke" ->
                        accessChangesOf(attempt.key()).revocations.add(attempt);
                    default -> {
                        if (attempt.stringDetail("principal") != null) {
                            authenticatedCalls.add(attempt);
                        }
                    }
                }
                Long revision = attempt.longDetail("rev");
                highestSeenRevision = Math.max(highestSeenRevision, attempt.isOk() && revision != null ? revision : 0);
            }
            // The longest audit log that a node returned at the end of the test, by revision.
            TreeMap<Long, AuditRow> audit = FinalReads.parse(history).longestAudit();
            audit.values().forEach(row -> revisionsByRequestId.put(row.requestId(), row.revision()));
            isAuditComplete = !audit.isEmpty() && audit.firstKey() == 1 && audit.lastKey() >= highestSeenRevision;
        }

        private AccessChanges accessChangesOf(String principal) {
            return accessChangesByPrincipal.computeIfAbsent(principal, each -> new AccessChanges());
        }

        void checkCalls(Findings findings) {
            for (AccessChanges each : accessChangesByPrincipal.values()) {
                findings.count("grants", each.grants.size()).count("revocations", each.revocations.size());
                long indeterminateGrants = each.grants.stream()
                        .filter(grant -> grant.operation().outcome() == EventType.INFO)
                        .count();
                findings.count("grants with an unknown outcome", indeterminateGrants);
            }
            for (Attempt call : authenticatedCalls) {
                if (call.isOk()) {
                    findings.count(ACCEPTED_CALLS, 1);
                    checkCalls(findings, call, accessChangesOf(String.valueOf(call.stringDetail("principal"))));
                } else if (call.isFail() && DENIAL_ERROR_CODES.contains(String.valueOf(call.stringDetail("error")))) {
                    findings.count("rejected calls", 1);
                }
            }
        }

        /**
         * Checks one successful call against the latest revocations before it. The earlier revocations need no check,
         * because a grant that follows the latest ones follows them too.
         */
        private void checkCalls(Findings findings, Attempt call, AccessChanges accessChanges) {
            List<Attempt> earlierRevocations = accessChanges.revocations.stream()
                    .filter(each -> each.isOk() && isAfter(call, each))
                    .toList();
            for (Attempt revocation : latestRevocations(earlierRevocations)) {
                boolean isRestored =
                        accessChanges.grants.stream().anyMatch(grant -> mayRestoreAccess(grant, revocation, call));
                if (!isRestored) {
                    findings.violation(
                            "a call was accepted after its principal's rights were revoked",
                            Attempt.events(revocation, call),
                            "no grant can have taken effect between the revocation and the call");
                    return;
                }
            }
        }

        /** Returns the revocation that completed last and the one with the highest revision. */
        private static List<Attempt> latestRevocations(List<Attempt> revocations) {
            if (revocations.isEmpty()) {
                return List.of();
            }
            Attempt lastCompleted = Collections.max(
                    revocations,
                    Comparator.comparingInt(each -> each.operation().returnPosition()));
            Attempt highestRevision = Collections.max(
                    revocations,
                    Comparator.comparingLong(each -> Objects.requireNonNullElse(each.longDetail("rev"), 0L)));
            return List.of(lastCompleted, highestRevision);
        }

        /** Returns the revision at which the call was authorized (for a read, the one it returned), or null. */
        private static @Nullable Long authorizedRevision(Attempt call) {
            return call.isRead() || call.isOkWithChange() ? call.longDetail("rev") : null;
        }

        /**
         * Returns true if the call came after the revocation. Compares revisions if both are known, and otherwise real
         * time. A deduplicated retry, which only repeats an earlier response, does not count as later.
         */
        private static boolean isAfter(Attempt call, Attempt revocation) {
            Long callRevision = authorizedRevision(call);
            Long revocationRevision = revocation.longDetail("rev");
            if (callRevision == null || revocationRevision == null) {
                return revocation.precedes(call) && call.detail("replayed") == null;
            }
            // A read that began after the revocation counts as later, even if it returned an older revision.
            return callRevision >= revocationRevision || (call.isRead() && revocation.precedes(call));
        }

        /** Returns true if the grant may have been applied after the revocation and before the call. */
        private boolean mayRestoreAccess(Attempt grant, Attempt revocation, Attempt call) {
            if (grant.isFail()
                    || grant.operation().callPosition() > call.operation().returnPosition()) {
                return false;
            }
            Long grantRevision = grant.isOk()
                    ? grant.longDetail("rev")
                    : revisionsByRequestId.get(String.valueOf(grant.stringDetail("idem")));
            if (grantRevision == null && !grant.isOk() && isAuditComplete && grant.stringDetail("idem") != null) {
                return false;
            }
            Long revocationRevision = revocation.longDetail("rev");
            if (grantRevision == null || revocationRevision == null) {
                return !grant.precedes(revocation);
            }
            Long callRevision = authorizedRevision(call);
            return grantRevision > revocationRevision && (callRevision == null || grantRevision <= callRevision);
        }
    }
}
