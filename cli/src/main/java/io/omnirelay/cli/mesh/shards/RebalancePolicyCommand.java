package io.omnirelay.cli.mesh.shards;

import io.meshkit.v1.GetRebalancePolicyRequest;
import io.meshkit.v1.GetRebalancePolicyResponse;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh shards rebalance policy}: manages rebalance policies. A namespace's policy controls whether,
 * when and to which service instances the registry moves its shards.
 */
@Manages(RecordGroup.REBALANCE_POLICIES)
@Command(name = "policy", description = "Manages the rebalance policy of each namespace.", addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class RebalancePolicyCommand {
    private static final String NAMESPACE_HELP = "The namespace.";

    @ParentCommand
    RebalanceCommand rebalance;

    private MeshCommand mesh() {
        return rebalance.shards.mesh;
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
                                    method,
                                    request,
                                    flags.optionsIfUnchanged(
                                            currentResponse.getRebalancePolicy().getMeta())));
        }
        return 0;
    }
}
