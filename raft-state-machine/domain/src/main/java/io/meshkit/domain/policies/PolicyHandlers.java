package io.meshkit.domain.policies;

import static io.meshkit.domain.policies.ActionPolicyKind.ACTION_POLICY;

import io.meshkit.domain.access.AccessChecks;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.Policies;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.ActionPolicyMutationResponse;
import io.meshkit.v1.DeleteActionPolicyRequest;
import io.meshkit.v1.PolicyRequirement;
import io.meshkit.v1.PutActionPolicyRequest;
import java.util.List;
import java.util.regex.Pattern;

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
                        (context, request, current) -> Decision.put(request.getActionPolicy())),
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

    /** Returns what the policies require of an RPC on any record. */
    public static List<PolicyRequirement> requirements(StoreView view, String verb) {
        return ActionPolicies.readAll(view).requirementsForRpc(verb);
    }

    /** Returns what the policies require of an RPC on one record. */
    public static List<PolicyRequirement> requirements(StoreView view, String verb, Policies.Subject subject) {
        return ActionPolicies.readAll(view).requirementsForRecord(verb, subject);
    }

    /** Returns true if the policy names the RPC, exactly or by its prefix. */
    public static boolean matchesRpc(ActionPolicy policy, String verb) {
        return ActionPolicies.matchesRpc(policy, verb);
    }
}
