package io.omnirelay.cli.mesh.shards;

import io.meshkit.v1.DeleteRebalancePolicyRequest;
import io.meshkit.v1.GetRebalancePolicyRequest;
import io.meshkit.v1.GetRebalancePolicyResponse;
import io.meshkit.v1.ListRebalancePoliciesRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.services.ServiceRestriction;
import io.omnirelay.cli.mesh.tables.RebalanceTexts;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh shards rebalance policy}: manages rebalance policies. A namespace's policy controls whether,
 * when and to which service instances the registry moves its shards.
 */
@Command(
        name = "policy",
        description = "Manages the rebalance policy of each namespace.",
        synopsisSubcommandLabel = "COMMAND",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class RebalancePolicyCommand {
    private static final String NAMESPACE_HELP = "The namespace.";

    @ParentCommand
    RebalanceCommand rebalance;

    private MeshCommand mesh() {
        return rebalance.shards.mesh;
    }

    @Command(description = "Lists policies in order of namespace.")
    int list(
            @Mixin ListFlags flags,
            @Option(names = "--search", paramLabel = "TEXT", description = "Filter by a substring of the namespace.")
                    @Nullable
                    String search) {
        return mesh().list(
                        RebalanceServiceGrpc.getListRebalancePoliciesMethod(),
                        ListRebalancePoliciesRequest.newBuilder()
                                .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                                .setSearch(Texts.orEmpty(search))
                                .build(),
                        RebalancePolicy.class,
                        RebalanceTexts.POLICIES,
                        flags);
    }

    @Command(description = "Shows the policy of a namespace. A limit of 0 means the default.")
    int get(@Parameters(paramLabel = "NAMESPACE", description = NAMESPACE_HELP) String namespace) {
        return mesh().show(
                        RebalanceServiceGrpc.getGetRebalancePolicyMethod(),
                        GetRebalancePolicyRequest.newBuilder()
                                .setNamespace(namespace)
                                .build(),
                        GetRebalancePolicyResponse::getRebalancePolicy);
    }

    @Command(
            description =
                    "Creates or replaces the policy of a namespace. It refuses to reset settings that are not specified, unless --replace is set.")
    int put(
            @Parameters(paramLabel = "NAMESPACE", description = NAMESPACE_HELP) String namespace,
            @Mixin RebalancePolicyFields fields,
            @Mixin RecordWrite write,
            @Mixin MutationFlags flags) {
        try (Session session = mesh().session()) {
            var prepared = write.prepare(
                    session,
                    mesh().streams(),
                    RecordAdapters.REBALANCE_POLICY,
                    RebalancePolicy.newBuilder().setNamespace(namespace),
                    fields.file,
                    fields::applyTo,
                    flags);

            var method = RebalanceServiceGrpc.getPutRebalancePolicyMethod();
            mesh().printMutation(
                            method,
                            session.call(
                                    method,
                                    PutRebalancePolicyRequest.newBuilder()
                                            .setRebalancePolicy(prepared.record())
                                            .build(),
                                    prepared.options()));
        }
        return 0;
    }

    @Command(description = "Limits a policy with --owners peers to peers of some roles, and keeps its other fields.")
    int restrict(
            @Parameters(paramLabel = "NAMESPACE", description = NAMESPACE_HELP) String namespace,
            @Option(
                            names = "--peer-role",
                            paramLabel = "ROLE",
                            required = true,
                            description = "Give shards only to peers of this role. Repeatable.")
                    List<String> roles,
            @Mixin MutationFlags flags) {
        try (Session session = mesh().session()) {
            GetRebalancePolicyResponse currentResponse = session.client()
                    .call(
                            RebalanceServiceGrpc.getGetRebalancePolicyMethod(),
                            GetRebalancePolicyRequest.newBuilder()
                                    .setNamespace(namespace)
                                    .build(),
                            session.settings());
            // The write is conditional on the etag, so it fails if the policy has changed since it was read.
            var method = RebalanceServiceGrpc.getPutRebalancePolicyMethod();
            PutRebalancePolicyRequest request = PutRebalancePolicyRequest.newBuilder()
                    .setRebalancePolicy(currentResponse.getRebalancePolicy().toBuilder()
                            .clearPeerRoles()
                            .addAllPeerRoles(roles))
                    .build();
            mesh().printMutation(
                            method,
                            session.call(
                                    method, request, ServiceRestriction.ifUnchanged(flags, currentResponse.getEtag())));
        }
        return 0;
    }

    @Command(description = "Deletes the policy of a namespace: its shards then stay where they are.")
    int delete(
            @Parameters(paramLabel = "NAMESPACE", description = NAMESPACE_HELP) String namespace,
            @Mixin MutationFlags flags) {
        return mesh().mutate(
                        RebalanceServiceGrpc.getDeleteRebalancePolicyMethod(),
                        DeleteRebalancePolicyRequest.newBuilder()
                                .setNamespace(namespace)
                                .build(),
                        flags,
                        "delete",
                        namespace);
    }
}
