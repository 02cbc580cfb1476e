package io.meshkit.domain.kernel;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PolicyRequirement;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Enforces action policies, which can require a reason, a change ticket or another person's approval for a mutation. It
 * runs after the handler has accepted the command, and turns unmet requirements into an error that says how to meet
 * them.
 */
final class PolicyEnforcer {
    private PolicyEnforcer() {}

    /**
     * Rejects an accepted command that does not meet a requirement, and otherwise uses up its approval, if it has one.
     * Policies are checked last, so that nobody approves a mutation that would fail anyway.
     */
    static HandlerReply enforce(CommandContext context, HandlerReply reply) {
        if (reply instanceof HandlerReply.Rejected) {
            return reply;
        }
        ErrorDetail error = checkRequirements(context.requirements());
        if (error != null) {
            return new HandlerReply.Rejected(error);
        }
        context.checks().policies().consumeApproval(context.checks().matchedPolicies(), context);
        return reply;
    }

    /** Using up an approval creates a revision, even if the command changes nothing else. */
    static boolean wouldUseApproval(CommandContext context) {
        return context.requirements().stream()
                .anyMatch(each -> each.getKind() == PolicyRequirement.Kind.APPROVAL && each.getMet());
    }

    /**
     * Returns an error that lists all unmet requirements, or null if all are met. The error code is FORBIDDEN because
     * such rejections are audited, and leave the request id free for a corrected retry.
     */
    static @Nullable ErrorDetail checkRequirements(List<PolicyRequirement> requirements) {
        List<PolicyRequirement> unmet = requirements.stream()
                .filter(requirement -> !requirement.getMet())
                .toList();
        return unmet.isEmpty() ? null : requirementsNotMet(unmet);
    }

    /**
     * Validates a request for an approval. Returns an error if no policy requires one, or if a requirement of another
     * kind is unmet, otherwise null.
     */
    static @Nullable ErrorDetail checkApprovalRequest(List<PolicyRequirement> requirements) {
        List<PolicyRequirement> otherRequirements = requirements.stream()
                .filter(requirement -> requirement.getKind() != PolicyRequirement.Kind.APPROVAL)
                .toList();
        return otherRequirements.size() == requirements.size()
                ? Errors.ofField(
                        ErrorCode.PRECONDITION_FAILED,
                        "options.requestApproval",
                        "no policy requires an approval for this request",
                        "Send it again without requesting an approval.")
                : checkRequirements(otherRequirements);
    }

    private static ErrorDetail requirementsNotMet(List<PolicyRequirement> unmet) {
        String message = unmet.stream()
                .map(requirement -> "policy " + requirement.getPolicy() + " requires " + requirement.getDetail())
                .collect(Collectors.joining("; "));
        String remedies = unmet.stream()
                .map(requirement -> remedyFor(requirement.getKind()))
                .distinct()
                .collect(Collectors.joining(" "));
        return Errors.ofField(
                ErrorCode.FORBIDDEN,
                optionFieldFor(unmet.getFirst().getKind()),
                message,
                remedies + " A dry run lists all requirements.");
    }

    private static String remedyFor(PolicyRequirement.Kind kind) {
        return switch (kind) {
            case REASON -> "Specify a reason with --reason, options.reason or the header x-meshkit-reason.";
            case APPROVAL ->
                "Request approval with --request-approval, options.requestApproval or the header"
                        + " x-meshkit-request-approval. Once it is approved, send the same request with --approval,"
                        + " options.approvalId or the header x-meshkit-approval.";
            case TICKET ->
                "Specify a change ticket with --ticket, options.changeTicket or the header x-meshkit-change-ticket.";
            case KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalStateException("unknown kind of policy requirement");
        };
    }

    private static String optionFieldFor(PolicyRequirement.Kind kind) {
        return switch (kind) {
            case REASON -> "options.reason";
            case TICKET -> "options.changeTicket";
            case APPROVAL -> "options.approvalId";
            case KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalStateException("unknown kind of policy requirement");
        };
    }
}
