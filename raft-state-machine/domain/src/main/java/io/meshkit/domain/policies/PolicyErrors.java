package io.meshkit.domain.policies;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.kernel.Authorization;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Approval;
import io.meshkit.v1.ErrorDetail;
import java.time.Instant;

/** The errors of action policies and approvals. */
final class PolicyErrors {
    private PolicyErrors() {}

    // Policies

    static ErrorDetail noVerbs() {
        return Errors.invalid(
                "actionPolicy.verbs",
                "the policy has no verbs",
                "Specify at least one RPC name, such as DrainPeer, or * for all mutations.");
    }

    static ErrorDetail invalidVerb(String field, String verb) {
        return Errors.invalid(
                field,
                "invalid verb " + Check.quote(verb),
                "Specify the name of an RPC or a pattern, such as DrainPeer, Delete* or *.");
    }

    static ErrorDetail noRequirements() {
        return Errors.invalid(
                "actionPolicy.requireReason",
                "the policy has no requirements",
                "Set requireReason, requireTicket or requiredApprovals, or delete the policy.");
    }

    static ErrorDetail patternWithoutTicket() {
        return Errors.invalid(
                "actionPolicy.ticketPattern",
                "the policy has a ticket pattern, but does not require a ticket",
                "Set requireTicket too.");
    }

    static ErrorDetail ttlWithoutApprovals() {
        return Errors.invalid(
                "actionPolicy.approvalTtl",
                "the policy has an approval TTL, but does not require approvals",
                "Set requiredApprovals too.");
    }

    static ErrorDetail approversWithoutApprovals() {
        return Errors.invalid(
                "actionPolicy.approvers",
                "the policy lists approvers, but does not require approvals",
                "Set requiredApprovals too.");
    }

    static ErrorDetail misplacedWildcard(String field, String text) {
        return Errors.invalid(
                field,
                "* is not at the end of the ticket pattern " + Check.quote(text),
                "Move the * to the end, or remove it.");
    }

    static ErrorDetail digitAfterNumberSign(String field, String text) {
        return Errors.invalid(
                field,
                "# is followed by a digit or another # in the ticket pattern " + Check.quote(text),
                "Use a single #, which matches a whole sequence of digits.");
    }

    // Approvals

    static ErrorDetail tooLargeToApprove(int bytes, int bytesMax) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the mutation is too large for an approval request: it has " + Quantities.formatBytes(bytes)
                        + ", and the limit is " + Quantities.formatBytes(bytesMax),
                "Split it into smaller mutations.");
    }

    static ErrorDetail tooManyApprovals(String owner, long max) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                owner + " has reached its limit of " + max + " pending approvals",
                "Reject those that are no longer needed, or wait until some have been used or have expired."
                        + " To list them, run: omnirelay mesh approvals list");
    }

    static ErrorDetail approvalNotFound(String id) {
        return Errors.of(
                ErrorCode.NOT_FOUND,
                "approval " + id + " does not exist",
                "It may have been used or rejected, or have expired. Check the id and the audit history.");
    }

    static ErrorDetail selfApproval(Approval approval) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                approval.getRequester() + " requested approval " + approval.getId() + " and cannot also approve it",
                "Another user must approve it.");
    }

    static ErrorDetail approvalExpired(Approval approval) {
        return Errors.precondition(
                "approval " + approval.getId() + " has expired; it was valid until "
                        + Instant.ofEpochMilli(Times.unixMs(approval.getExpiresAt())),
                "Have " + approval.getRequester() + " request a new approval.");
    }

    static ErrorDetail enoughApprovals(Approval approval) {
        return Errors.precondition(
                "approval " + approval.getId() + " already has the maximum of " + approval.getApprovedByCount()
                        + " approvers",
                "Have " + approval.getRequester() + " send the request with this approval.");
    }

    /** Used both for a missing approval and for one that the caller may not see, so that neither is revealed. */
    static ErrorDetail approvalForbidden(String id) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                "approving or rejecting " + id + " requires permission to perform the requested mutation",
                "Have a user with that permission do it. If you have the permission, check the id with the requester."
                        + " The approval may also have been used or rejected, or have expired.");
    }

    static ErrorDetail mutationWouldFail(Approval approval, ErrorDetail cause) {
        boolean forbidden = Authorization.isForbidden(cause);
        String problem = forbidden
                ? approvalForbidden(approval.getId()).getMessage()
                : "the mutation of approval " + approval.getId() + " would now be rejected";
        return cause.toBuilder()
                .setCode(forbidden ? cause.getCode() : ErrorCode.PRECONDITION_FAILED.name())
                .setMessage(problem + ": " + cause.getMessage())
                .build();
    }
}
