package io.meshkit.domain.leadership;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Leadership;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The errors of leader elections and their fencing tokens. */
final class LeadershipErrors {
    private LeadershipErrors() {}

    // Elections

    static ErrorDetail hasLeader(Leadership.Builder scope, String candidateId) {
        return Errors.precondition(
                scope.getScope() + " is already held by "
                        + (scope.getLeaderId().equals(candidateId) ? "an earlier campaign of " : "")
                        + scope.getLeaderId(),
                "Retry later, or set queue to true in the request (--queue in the CLI) to wait for it.");
    }

    static ErrorDetail ambiguousCandidate(Leadership election, String candidateId, List<Long> leaseIds) {
        return Errors.precondition(
                "election " + election.getScope() + " has " + leaseIds.size() + " candidates with the id "
                        + candidateId,
                "Choose one by its lease (--lease in the CLI). In the order of their turns, the leases are " + leaseIds
                        + ".");
    }

    static ErrorDetail tooManyCandidates(String scope) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "election " + scope + " has reached the limit of " + DomainLimits.LEADERSHIP_CANDIDATES_MAX
                        + " waiting candidates",
                "Retry after some candidates have resigned.");
    }

    static ErrorDetail tooLarge(Leadership election) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "election " + election.getScope() + " would take "
                        + Quantities.formatBytes(election.getSerializedSize())
                        + " with its candidates, and the limit is "
                        + Quantities.formatBytes(DomainLimits.LEADERSHIP_BYTES_MAX),
                "Give the candidates fewer or shorter labels.");
    }

    static ErrorDetail deletionWithLeader(Leadership election) {
        return Errors.precondition(
                "election " + election.getScope() + " cannot be deleted while " + election.getLeaderId()
                        + " is its leader",
                "Have any waiting candidates and the leader resign first.");
    }

    // Fencing tokens

    static ErrorDetail staleToken(long token, String scope, @Nullable Leadership leadership) {
        return Errors.ofField(
                ErrorCode.STALE_FENCING_TOKEN,
                Fencing.FIELD,
                "fencing token " + token + " is not valid for election " + scope + ", "
                        + (leadership == null
                                ? "which does not exist"
                                : "whose current token is " + leadership.getFencingToken()),
                "Stop acting as the leader, and campaign again.");
    }

    static ErrorDetail leadershipEnded(long currentToken, String scope) {
        return Errors.ofField(
                ErrorCode.LEASE_EXPIRED,
                Fencing.FIELD,
                "the holder of fencing token " + currentToken + " is no longer the leader of election " + scope,
                "Its lease expired, or it resigned. Stop acting as the leader, and campaign again.");
    }
}
