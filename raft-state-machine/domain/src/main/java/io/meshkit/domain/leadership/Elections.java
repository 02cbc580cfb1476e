package io.meshkit.domain.leadership;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeadershipCandidate;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The state transitions of leader election for applications. A {@link Leadership} record, called a scope, has at most
 * one leader and a queue of candidates, each with a lease. When the leader resigns or its lease expires, the first
 * candidate takes over with a new term and fencing token.
 */
public final class Elections {
    private Elections() {}

    /** Makes the candidate the leader. */
    static void elect(CommandContext context, Leadership.Builder scope, LeadershipCandidate candidate) {
        scope.setLeaderId(candidate.getCandidateId())
                .setTerm(scope.getTerm() + 1)
                .setFencingToken(context.nextUniqueId())
                .setLeaseId(candidate.getLeaseId())
                .setTtl(candidate.getTtl())
                .setIssuedAt(context.time())
                .setExpiresAt(Times.timestamp(context.timeMs() + Times.ms(candidate.getTtl())))
                .clearLeaderLabels()
                .putAllLeaderLabels(candidate.getLabelsMap());
    }

    /** Returns the leases of the leader and the waiting candidates that have this id, in the order of their turns. */
    static List<Long> leasesOf(Leadership scope, String candidateId) {
        Stream<Long> ofLeader =
                scope.getLeaderId().equals(candidateId) ? Stream.of(scope.getLeaseId()) : Stream.empty();
        return Stream.concat(
                        ofLeader,
                        scope.getCandidatesList().stream()
                                .filter(candidate -> candidate.getCandidateId().equals(candidateId))
                                .map(LeadershipCandidate::getLeaseId))
                .toList();
    }

    /** Removes the leader and candidates that hold these leases. If the leader is removed, the next one is elected. */
    public static Leadership withoutLeases(CommandContext context, Leadership current, Set<Long> leaseIds) {
        Leadership.Builder scope = current.toBuilder();
        removeCandidates(scope, candidate -> leaseIds.contains(candidate.getLeaseId()));
        if (leaseIds.contains(current.getLeaseId())) {
            replaceLeader(context, scope);
        }
        return scope.build();
    }

    /**
     * Makes the first waiting candidate the leader. If there is none, clears the leader but keeps the fencing token.
     */
    private static void replaceLeader(CommandContext context, Leadership.Builder scope) {
        if (scope.getCandidatesCount() > 0) {
            LeadershipCandidate next = scope.getCandidates(0);
            scope.removeCandidates(0);
            elect(context, scope, next);
        } else {
            scope.clearLeaderId()
                    .clearLeaseId()
                    .clearTtl()
                    .clearIssuedAt()
                    .clearExpiresAt()
                    .clearLeaderLabels();
        }
    }

    private static void removeCandidates(Leadership.Builder scope, Predicate<LeadershipCandidate> shouldRemove) {
        for (int i = scope.getCandidatesCount() - 1; i >= 0; i--) {
            if (shouldRemove.test(scope.getCandidates(i))) {
                scope.removeCandidates(i);
            }
        }
    }
}
