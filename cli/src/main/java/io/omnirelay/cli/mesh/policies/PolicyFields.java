package io.omnirelay.cli.mesh.policies;

import io.meshkit.v1.ActionPolicy;
import io.omnirelay.cli.common.Texts;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code mesh policies put}. They describe a policy that requires a reason, a ticket or approvals for
 * certain RPCs.
 */
final class PolicyFields {
    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Read the fields from a YAML or JSON file; - for standard input.")
    @Nullable
    String file;

    @Option(
            names = "--rpc",
            paramLabel = "RPC",
            split = ",",
            description =
                    "RPC that the policy applies to: a name (DrainPeer), a prefix (Delete*) or * for all. Repeatable.")
    @Nullable
    List<String> rpcs;

    @Option(
            names = "--namespace",
            paramLabel = "NAMESPACE",
            split = ",",
            description = "Apply only to changes of shards in this namespace. Repeatable.")
    @Nullable
    List<String> namespaces;

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            split = ",",
            description = "Apply only to changes of this cluster or its peers. Repeatable.")
    @Nullable
    List<String> clusters;

    @Option(names = "--require-reason", description = "Require a reason.")
    boolean requireReason;

    @Option(names = "--require-ticket", description = "Require a change ticket.")
    boolean requireTicket;

    @Option(
            names = "--ticket-pattern",
            paramLabel = "PATTERN",
            description =
                    "Require a ticket that matches this pattern, for example CHG-#; # matches digits, and a trailing"
                            + " * any suffix.")
    @Nullable
    String ticketPattern;

    @Option(
            names = "--require-approvals",
            paramLabel = "N",
            description = "Require approvals from this many other principals: 1-5.")
    @Nullable
    Integer requiredApprovals;

    @Option(
            names = "--approver",
            paramLabel = "PRINCIPAL|GROUP",
            split = ",",
            description = "An approver whose approvals count. Repeatable. Default: anyone who may apply the change.")
    @Nullable
    List<String> approvers;

    @Option(
            names = "--approval-ttl",
            paramLabel = "TIME",
            description = "How long an approval can be granted and used, for example 12h. Default: 24h.")
    @Nullable
    String approvalTtl;

    @Option(names = "--description", paramLabel = "TEXT")
    @Nullable
    String description;

    @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Label to set on the policy itself. Repeatable.")
    @Nullable
    Map<String, String> labels;

    void applyTo(ActionPolicy.Builder policy) {
        Texts.replace(policy, "verbs", rpcs);
        Texts.replace(policy, "namespaces", namespaces);
        Texts.replace(policy, "clusters", clusters);
        Texts.replace(policy, "approvers", approvers);
        if (requireReason) {
            policy.setRequireReason(true);
        }
        if (requireTicket || ticketPattern != null) {
            policy.setRequireTicket(true);
        }
        if (ticketPattern != null) {
            policy.setTicketPattern(ticketPattern);
        }
        if (requiredApprovals != null) {
            policy.setRequiredApprovals(requiredApprovals);
        }
        if (approvalTtl != null) {
            policy.setApprovalTtl(Texts.duration("--approval-ttl", approvalTtl));
        }
        if (description != null) {
            policy.setDescription(description);
        }
        if (labels != null) {
            policy.getMetaBuilder().putAllLabels(labels);
        }
    }
}
