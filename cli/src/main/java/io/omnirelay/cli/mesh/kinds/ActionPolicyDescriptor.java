package io.omnirelay.cli.mesh.kinds;

import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.PolicyServiceGrpc;
import java.util.StringJoiner;

/** Policies that require a reason, a change ticket or approvals for changes. */
final class ActionPolicyDescriptor extends RecordDescriptor<ActionPolicy> {

    ActionPolicyDescriptor() {
        key("id", "ID", "The policy's id.");

        verb("list", PolicyServiceGrpc::getListActionPoliciesMethod, "Lists policies in order of id.");
        verb("get", PolicyServiceGrpc::getGetActionPolicyMethod, "Shows one policy.");
        verb("put", PolicyServiceGrpc::getPutActionPolicyMethod)
                .with(
                        new FieldOption(
                                "--allow-lockout",
                                "allow_lockout",
                                "Proceed even if the policy covers calls that applications send automatically, or if no administrator could remove it."))
                .with(new FieldOption(
                        "--allow-unknown-subject",
                        "allow_unknown_subject",
                        "Proceed even if an approver seems to match no user."));
        confirmed("delete", "delete", PolicyServiceGrpc::getDeleteActionPolicyMethod, "Deletes a policy.");

        filter("--rpc RPC", "verb", "Only policies that apply to this RPC, for example DrainPeer.");
        search("id");

        field(
                        "--rpc RPC",
                        "verbs",
                        "RPC that the policy applies to: a name (DrainPeer), a prefix (Delete*) or * for all."
                                + " Repeatable.")
                .commaSeparated();
        field("--namespace NAMESPACE", "namespaces", "Apply only to changes of shards in this namespace. Repeatable.")
                .commaSeparated();
        field("--cluster ID", "clusters", "Apply only to changes of this cluster or its peers. Repeatable.")
                .commaSeparated();
        field(
                        "--config PATTERN",
                        "configs",
                        "Apply only to changes of these config documents, such as '*-prod'. Repeatable.")
                .commaSeparated();
        field("--require-reason", "require_reason", "Require a reason.");
        field("--require-ticket", "require_ticket", "Require a change ticket.");
        field(
                        "--ticket-pattern PATTERN",
                        "ticket_pattern",
                        "Require a ticket that matches this pattern, for example CHG-#; # matches digits, and a"
                                + " trailing * any suffix.")
                .setBy((ActionPolicy.Builder policy, String text) ->
                        policy.setRequireTicket(true).setTicketPattern(text));
        field("--require-approvals N", "required_approvals", "Require approvals from this many other principals: 1-5.")
                .as(Integer.class);
        field(
                        "--approver PRINCIPAL|GROUP",
                        "approvers",
                        "An approver whose approvals count. Repeatable. Default: anyone who may apply the change.")
                .commaSeparated();
        field(
                "--approval-ttl TIME",
                "approval_ttl",
                "How long an approval can be granted and used, for example 12h. Default: 24h.");
        field("--description TEXT", "description");
        labels("Label to set on the policy itself. Repeatable.");

        columns.text("ID", ActionPolicy::getId)
                .text("VERBS", policy -> String.join(",", policy.getVerbsList()))
                .prose("ONLY", ActionPolicyDescriptor::describeRestrictions)
                .text("ASKS-FOR", ActionPolicyDescriptor::describeRequirements)
                .number("REVISION", policy -> policy.getMeta().getModRevision())
                .prose("DESCRIPTION", ActionPolicy::getDescription);
    }

    private static String describeRestrictions(ActionPolicy policy) {
        StringJoiner restrictions = new StringJoiner(" ");
        if (policy.getNamespacesCount() > 0) {
            restrictions.add("namespace=" + String.join(",", policy.getNamespacesList()));
        }
        if (policy.getClustersCount() > 0) {
            restrictions.add("cluster=" + String.join(",", policy.getClustersList()));
        }
        if (policy.getConfigsCount() > 0) {
            restrictions.add("config=" + String.join(",", policy.getConfigsList()));
        }
        return restrictions.toString();
    }

    private static String describeRequirements(ActionPolicy policy) {
        StringJoiner requirements = new StringJoiner(" ");
        if (policy.getRequireReason()) {
            requirements.add("reason");
        }
        if (policy.getRequireTicket()) {
            requirements.add(policy.getTicketPattern().isEmpty() ? "ticket" : "ticket=" + policy.getTicketPattern());
        }
        if (policy.getRequiredApprovals() > 0) {
            requirements.add("approvals=" + policy.getRequiredApprovals());
        }
        return requirements.toString();
    }
}
