package io.meshkit.domain.kernel;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PolicyRequirement;
import java.util.ArrayList;
import java.util.List;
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
    static Reply enforce(CommandContext context, Reply reply) {
        if (reply instanceof Reply.Rejected) {
            return reply;
        }
        ErrorDetail error = checkRequirements(context.requirements());
        if (error != null) {
            return new Reply.Rejected(error);
        }
        context.checks().policies().consumeApproval(context.checks().matchedPolicies(), context);
        return reply;
    }

    /**
     * Returns an error that lists all unmet requirements, or null if all are met. The error code is FORBIDDEN because
     * such rejections are audited, and leave the request id free for a corrected retry.
     */
    static @Nullable ErrorDetail checkRequirements(List<PolicyRequirement> requirements) {
        List<String> unmetRequirements = new ArrayList<>();
        List<String> remedies = new ArrayList<>();
        String field = "";
        for (PolicyRequirement requirement : requirements) {
            if (requirement.getMet()) {
                continue;
            }
            unmetRequirements.add("policy " + requirement.getPolicy() + " asks for " + requirement.getDetail());
            String remedy = remedyFor(requirement.getKind());
            if (!remedies.contains(remedy)) {
                remedies.add(remedy);
            }
            field = field.isEmpty() ? optionFieldFor(requirement.getKind()) : field;
        }
        return unmetRequirements.isEmpty()
                ? null
                : Errors.ofField(
                        ErrorCode.FORBIDDEN,
                        field,
                        String.join("; ", unmetRequirements),
                        String.join("; ", remedies) + ". A dry run tells all that is asked");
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
                        "no policy wants an approval for this",
                        "make the mutation without asking for one")
                : checkRequirements(otherRequirements);
    }

    private static String remedyFor(PolicyRequirement.Kind kind) {
        return switch (kind) {
            case REASON -> "say why: options.reason, header x-meshkit-reason, or --reason";
            case APPROVAL ->
                "ask for it with options.requestApproval, header x-meshkit-request-approval, or --request-approval; when it"
                        + " is given, make exactly this mutation with options.approvalId, header x-meshkit-approval, or"
                        + " --approval";
            case TICKET -> "name the change ticket: options.changeTicket, header x-meshkit-change-ticket, or --ticket";
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalStateException("a requirement of no kind");
        };
    }

    private static String optionFieldFor(PolicyRequirement.Kind kind) {
        return switch (kind) {
            case REASON -> "options.reason";
            case TICKET -> "options.changeTicket";
            case APPROVAL -> "options.approvalId";
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalStateException("a requirement of no kind");
        };
    }
}
