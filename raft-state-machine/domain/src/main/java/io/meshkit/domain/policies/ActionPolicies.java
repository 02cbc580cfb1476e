package io.meshkit.domain.policies;

import static io.meshkit.domain.policies.ActionPolicyKind.ACTION_POLICY;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.Policies;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PolicyRequirement;
import io.meshkit.v1.RecordVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All action policies in one version of the state, loaded into memory. An action policy names RPCs ("verbs"),
 * optionally for certain namespaces, clusters or config documents, and requires a reason, a change ticket or approvals from other
 * people for them.
 *
 * <p>This class finds the policies that match a change, and evaluates whether the command meets their requirements.
 * Immutable.
 */
public final class ActionPolicies implements Policies {
    private static final String WILDCARD = "*";

    private final TreeMap<String, ActionPolicy> byId = new TreeMap<>();

    private ActionPolicies() {}

    static Policies read(StoreView view) {
        ActionPolicies policies = new ActionPolicies();
        ACTION_POLICY.forEach(view, policy -> policies.byId.put(policy.getId(), policy));
        return policies.byId.isEmpty() ? NONE : policies;
    }

    /** Returns true if the policy requires an approval for the RPC on the cluster's record. */
    public static boolean requiresApproval(ActionPolicy policy, String rpcName, String cluster) {
        return policy.getRequiredApprovals() > 0
                && matchesRecord(policy, new Subject("", cluster, ""))
                && matchesRpc(policy, rpcName);
    }

    private static boolean matchesRecord(ActionPolicy policy, Subject subject) {
        return (policy.getNamespacesCount() == 0 || policy.getNamespacesList().contains(subject.namespace()))
                && (policy.getClustersCount() == 0 || policy.getClustersList().contains(subject.cluster()))
                && (policy.getConfigsCount() == 0
                        || policy.getConfigsList().stream()
                                .anyMatch(pattern -> matchesDocument(pattern, subject.document())));
    }

    private static boolean matchesDocument(String pattern, String name) {
        int wildcard = pattern.indexOf(WILDCARD);
        return wildcard < 0
                ? pattern.equals(name)
                : !name.isEmpty()
                        && name.startsWith(pattern.substring(0, wildcard))
                        && name.substring(wildcard).endsWith(pattern.substring(wildcard + 1));
    }

    /** Returns true if the policy names the RPC, exactly or by its prefix. */
    public static boolean matchesRpc(ActionPolicy policy, String rpcName) {
        // A policy on PatchConfig also covers PutConfig, which would otherwise bypass it.
        if (rpcName.equals("PutConfig") && matchesRpc(policy, "PatchConfig")) {
            return true;
        }
        // A release writes the document too. Aborting one restores what was approved before, and must be quick.
        if ((rpcName.equals("ReleaseConfig") || rpcName.equals("PromoteConfig")) && matchesRpc(policy, "PutConfig")) {
            return true;
        }
        for (String rpcPattern : policy.getVerbsList()) {
            if (rpcPattern.endsWith(WILDCARD)
                    ? rpcName.startsWith(rpcPattern.substring(0, rpcPattern.length() - 1))
                    : rpcPattern.equals(rpcName)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Adds the ids of the policies that match the change.
     *
     * @param commandRpcName the RPC of the whole command, which differs from the change's own RPC in a transaction
     */
    @Override
    public void collectMatching(String rpcName, String commandRpcName, Subject subject, SortedSet<String> ids) {
        for (ActionPolicy policy : byId.values()) {
            if (matchesRecord(policy, subject) && (matchesRpc(policy, rpcName) || matchesRpc(policy, commandRpcName))) {
                ids.add(policy.getId());
            }
        }
    }

    @Override
    public void collectByEffect(
            String rpcName, @Nullable Message before, @Nullable Message after, Subject subject, SortedSet<String> ids) {
        Effects.of(rpcName, before, after).forEach(effect -> collectMatching(effect, effect, subject, ids));
    }

    /** Returns true if the policy names the RPC, or one whose effect that RPC always has. */
    static boolean covers(ActionPolicy policy, String rpcName, StoreView view) {
        return matchesRpc(policy, rpcName)
                || (FeatureLevel.of(StateRows.read(view)) >= FeatureLevel.POLICY_EFFECTS
                        && Effects.of(rpcName).stream().anyMatch(effect -> matchesRpc(policy, effect)));
    }

    /**
     * Returns the policies that cover the RPC.
     *
     * @param subject the record, or null for any
     */
    static List<ActionPolicy> covering(StoreView view, String rpcName, @Nullable Subject subject) {
        return ACTION_POLICY.all(view).stream()
                .filter(policy -> (subject == null || matchesRecord(policy, subject)) && covers(policy, rpcName, view))
                .toList();
    }

    @Override
    public List<PolicyRequirement> requirements(SortedSet<String> ids, CommandContext context) {
        List<PolicyRequirement> requirements = new ArrayList<>();
        MutationOptions options = context.options();
        for (String id : ids) {
            ActionPolicy policy = policy(id);
            for (PolicyRequirement required : requirementsOf(policy)) {
                PolicyRequirement.Builder requirement = required.toBuilder();
                switch (required.getKind()) {
                    case REASON -> requirement.setMet(!options.getReason().isBlank());
                    case TICKET ->
                        requirement.setMet(!options.getChangeTicket().isBlank()
                                && new TicketPattern(policy.getTicketPattern()).matches(options.getChangeTicket()));
                    case APPROVAL -> {
                        // Says why the approval that the command names does not satisfy the policy; empty if it does.
                        String problem = Approvals.findProblem(policy, context);
                        requirement
                                .setMet(problem.isEmpty())
                                .setDetail(required.getDetail() + (problem.isEmpty() ? "" : ", and " + problem));
                    }
                    case KIND_UNSPECIFIED, UNRECOGNIZED ->
                        throw new IllegalStateException("unknown kind of policy requirement");
                }
                requirements.add(requirement.build());
            }
        }
        return requirements;
    }

    /** Returns everything that the policy requires, marked as not yet met. */
    static List<PolicyRequirement> requirementsOf(ActionPolicy policy) {
        List<PolicyRequirement> required = new ArrayList<>();
        PolicyRequirement.Builder builder = PolicyRequirement.newBuilder().setPolicy(policy.getId());
        if (policy.getRequireReason()) {
            required.add(builder.setKind(PolicyRequirement.Kind.REASON)
                    .setDetail("a reason")
                    .build());
        }
        if (policy.getRequireTicket()) {
            String pattern = policy.getTicketPattern();
            required.add(builder.setKind(PolicyRequirement.Kind.TICKET)
                    .setDetail(pattern.isEmpty() ? "a change ticket" : "a change ticket like " + pattern)
                    .build());
        }
        if (policy.getRequiredApprovals() > 0) {
            required.add(builder.setKind(PolicyRequirement.Kind.APPROVAL)
                    .setDetail(Approvals.describeRequirement(policy))
                    .build());
        }
        return required;
    }

    @Override
    public void consumeApproval(SortedSet<String> ids, CommandContext context) {
        if (ids.stream().anyMatch(id -> policy(id).getRequiredApprovals() > 0)) {
            Approvals.consume(context);
        }
    }

    @Override
    public @Nullable ErrorDetail requestApproval(
            SortedSet<String> ids, List<RecordVersion> bases, CommandContext context) {
        return Approvals.request(
                ids.stream()
                        .map(this::policy)
                        .filter(policy -> policy.getRequiredApprovals() > 0)
                        .toList(),
                bases,
                context);
    }

    private ActionPolicy policy(String id) {
        ActionPolicy policy = byId.get(id);
        if (policy == null) {
            // The id was collected from a different version of the state, which is a bug in the caller.
            throw new IllegalStateException("policy " + id + " is not among the loaded policies");
        }
        return policy;
    }
}
