package io.meshkit.domain.kernel;

import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PolicyRequirement;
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
        List<PolicyRequirement> unmet = requirements.stream()
                .filter(requirement -> !requirement.getMet())
                .toList();
        return unmet.isEmpty() ? null : CommandErrors.requirementsNotMet(unmet);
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
                ? CommandErrors.approvalNotRequired()
                : checkRequirements(otherRequirements);
    }
}
