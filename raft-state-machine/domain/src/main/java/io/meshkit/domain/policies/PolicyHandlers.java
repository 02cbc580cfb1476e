package io.meshkit.domain.policies;

import static io.meshkit.domain.policies.ActionPolicyKind.ACTION_POLICY;

import io.meshkit.domain.access.AccessChecks;
import io.meshkit.domain.access.Subjects;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.Policies;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.ActionPolicyMutationResponse;
import io.meshkit.v1.DeleteActionPolicyRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PolicyRequirement;
import io.meshkit.v1.PutActionPolicyRequest;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates, stores and deletes action policies, and looks up what they require. An action policy names RPCs ("verbs")
 * for which callers must give a reason or a change ticket, or get other people's approval.
 */
public final class PolicyHandlers {
    /** An RPC name such as {@code DrainPeer}, a prefix such as {@code Delete*}, or {@code *} for all. */
    private static final Pattern RPC_NAME_PATTERN = Pattern.compile("\\*|[A-Z][A-Za-z0-9]{0,63}\\*?");

    private PolicyHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                RecordHandler.creating(
                        ACTION_POLICY,
                        PutActionPolicyRequest.getDefaultInstance(),
                        ActionPolicyMutationResponse.getDefaultInstance(),
                        request -> ACTION_POLICY.ref(request.getActionPolicy().getId()),
                        (request, check) -> check(request.getActionPolicy(), check),
                        PolicyHandlers::put),
                RecordHandler.changing(
                        ACTION_POLICY,
                        DeleteActionPolicyRequest.getDefaultInstance(),
                        ActionPolicyMutationResponse.getDefaultInstance(),
                        request -> ACTION_POLICY.ref(request.getId()),
                        (request, check) -> check.id("id", request.getId()),
                        (context, request, current) -> Decision.remove()));
    }

    /**
     * Validates the policy. Whether its RPCs exist depends on the server version, so the server that receives the
     * request checks that before proposing it.
     */
    private static void check(ActionPolicy policy, Check check) {
        String field = "actionPolicy.";
        check.id(field + "id", policy.getId())
                .meta(field + "meta", policy.getMeta())
                .text(field + "description", policy.getDescription())
                .that(
                        policy.getVerbsCount() > 0,
                        () -> Errors.invalid(
                                "actionPolicy.verbs",
                                "the policy has no verbs",
                                "Specify at least one RPC name, such as DrainPeer, or * for all mutations."))
                .each(
                        field + "verbs",
                        policy.getVerbsCount(),
                        i -> check.that(
                                RPC_NAME_PATTERN.matcher(policy.getVerbs(i)).matches(),
                                () -> Errors.invalid(
                                        field + "verbs[" + i + "]",
                                        "invalid verb " + Check.quote(policy.getVerbs(i)),
                                        "Specify the name of an RPC or a pattern, such as DrainPeer, Delete* or *.")))
                .ids(field + "namespaces", policy.getNamespacesList())
                .ids(field + "clusters", policy.getClustersList())
                .each(
                        field + "configs",
                        policy.getConfigsCount(),
                        i -> check.that(
                                Check.isId(policy.getConfigs(i).replaceFirst("\\*", "x")),
                                () -> Errors.invalid(
                                        field + "configs[" + i + "]",
                                        "invalid document pattern " + Check.quote(policy.getConfigs(i)),
                                        "Specify the name of a document, with at most one *, such as *-prod.")))
                .that(
                        policy.getConfigsCount() == 0 || policy.getNamespacesCount() + policy.getClustersCount() == 0,
                        field + "configs",
                        "the policy would match nothing, because a config document has no namespace or cluster",
                        "Create a separate policy for the documents.")
                .that(
                        policy.getRequireReason() || policy.getRequireTicket() || policy.getRequiredApprovals() > 0,
                        () -> Errors.invalid(
                                "actionPolicy.requireReason",
                                "the policy has no requirements",
                                "Set requireReason, requireTicket or requiredApprovals, or delete the policy."))
                .that(
                        policy.getRequiredApprovals() >= 0
                                && policy.getRequiredApprovals() <= DomainLimits.APPROVALS_REQUIRED_MAX,
                        () -> Errors.outOfRange(
                                field + "requiredApprovals",
                                policy.getRequiredApprovals(),
                                0,
                                DomainLimits.APPROVALS_REQUIRED_MAX))
                .that(
                        policy.getTicketPattern().isEmpty() || policy.getRequireTicket(),
                        () -> Errors.invalid(
                                "actionPolicy.ticketPattern",
                                "the policy has a ticket pattern, but does not require a ticket",
                                "Set requireTicket too."));
        if (policy.hasApprovalTtl()) {
            check.that(
                            policy.getRequiredApprovals() > 0,
                            () -> Errors.invalid(
                                    "actionPolicy.approvalTtl",
                                    "the policy has an approval TTL, but does not require approvals",
                                    "Set requiredApprovals too."))
                    .duration(
                            field + "approvalTtl",
                            policy.getApprovalTtl(),
                            DomainLimits.APPROVAL_TTL_MS_MIN,
                            DomainLimits.APPROVAL_TTL_MS_MAX);
        }
        AccessChecks.checkGroups(field + "approvers", policy.getApproversList(), check);
        check.that(
                policy.getApproversCount() == 0 || policy.getRequiredApprovals() > 0,
                () -> Errors.invalid(
                        "actionPolicy.approvers",
                        "the policy lists approvers, but does not require approvals",
                        "Set requiredApprovals too."));
        TicketPattern.check(field + "ticketPattern", policy.getTicketPattern(), check);
    }

    private static Decision<ActionPolicy> put(
            CommandContext context, PutActionPolicyRequest request, @Nullable ActionPolicy current) {
        ActionPolicy policy = request.getActionPolicy();
        if (context.featureLevel() < FeatureLevel.ACCESS_GUARDS) {
            return Decision.put(policy);
        }
        ErrorDetail refusal = request.getAllowLockout() ? null : ApplicationCalls.checkNotCovered(policy, current);
        for (String approver : policy.getApproversList()) {
            boolean isNew = current == null || !current.getApproversList().contains(approver);
            if (refusal == null && isNew && !request.getAllowUnknownSubject()) {
                refusal = Subjects.checkApprover(context.view(), approver);
            }
        }
        return refusal == null ? Decision.put(policy) : Decision.refuse(refusal);
    }

    /**
     * Returns what the policies require of an RPC.
     *
     * @param subject the record, or null for any
     */
    public static List<PolicyRequirement> requirements(
            StoreView view, String rpcName, Policies.@Nullable Subject subject) {
        return rpcName.equals("EndAccess")
                ? List.of()
                : ActionPolicies.covering(view, rpcName, subject).stream()
                        .flatMap(policy -> ActionPolicies.requirementsOf(policy).stream())
                        .toList();
    }
}
