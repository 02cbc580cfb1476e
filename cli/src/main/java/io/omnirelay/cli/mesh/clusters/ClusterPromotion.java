package io.omnirelay.cli.mesh.clusters;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterMutationResponse;
import io.meshkit.v1.ClusterServiceGrpc;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.DemoteClusterRequest;
import io.meshkit.v1.ListClustersRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.PromoteClusterRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactResponse;
import io.meshkit.v1.TransactionServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.output.Streams.Rows;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Implements {@code mesh clusters promote}. A cluster is a group of the user's service instances (peers), and service
 * discovery prefers active clusters. The command makes a cluster active, demotes those named by {@code --from} in the
 * same transaction, and explains where traffic then goes.
 */
record ClusterPromotion(MeshCommand mesh, Session session, MutationFlags flags) {

    /**
     * Asks for confirmation and promotes the cluster.
     *
     * @param demotedIds the ids of the clusters to demote in the same transaction
     */
    void run(PromoteClusterRequest request, List<String> demotedIds) {
        if (demotedIds.contains(request.getId())) {
            throw OptionValues.invalid("--from", request.getId(), "a cluster other than the one to promote");
        }
        flags.confirm("promote", request.getId(), mesh.streams());
        if (demotedIds.isEmpty()) {
            var method = ClusterServiceGrpc.getPromoteClusterMethod();
            ClusterMutationResponse response = session.call(method, request, flags.options());
            mesh.printMutation(method, response);
            explainRouting(response.getCluster(), demotedIds, response.getResult());
        } else {
            promoteAndDemote(request, demotedIds);
        }
    }

    private void promoteAndDemote(PromoteClusterRequest request, List<String> demotedIds) {
        MutationOptions options = flags.options();
        TransactRequest.Builder transaction = TransactRequest.newBuilder();
        // The promotion comes first, because the last active cluster cannot be demoted.
        transaction
                .addOperationsBuilder()
                .setPromoteCluster(request.toBuilder()
                        .setOptions(MutationOptions.newBuilder().setIfMatch(options.getIfMatch())));
        demotedIds.forEach(id -> transaction
                .addOperationsBuilder()
                .setDemoteCluster(DemoteClusterRequest.newBuilder().setId(id).setChangeKind(request.getChangeKind())));
        TransactResponse response = session.call(
                TransactionServiceGrpc.getTransactMethod(),
                transaction.build(),
                options.toBuilder().clearIfMatch().build());
        MutationResult result = response.getResult();
        List<Cluster> clusters = response.getRecordsList().stream()
                .map(RegistryRecord::getCluster)
                .toList();
        mesh.print(response, () -> {
            if (mesh.global().rows() != Rows.NAMES) {
                mesh.textOut().println("cluster " + request.getId() + ": " + MeshCommand.outcome("changed", result));
                MeshCommand.printRequirements(result, mesh.streams());
            }
            if (result.getApprovalId().isEmpty()) {
                RecordGroup.CLUSTERS.table().print(clusters, mesh.streams());
            }
        });
        if (!clusters.isEmpty()) {
            explainRouting(clusters.getFirst(), demotedIds, result);
        }
    }

    /**
     * Prints which clusters receive traffic after the promotion. Discovery prefers the active clusters with the highest
     * priority, so a promotion alone may not move any traffic.
     */
    private void explainRouting(Cluster promotedCluster, List<String> demotedIds, MutationResult result) {
        // An approval id means that nothing has changed yet, because a second person must approve the change.
        if (!result.getApprovalId().isEmpty()) {
            return;
        }
        // If only names are printed, for use in scripts, the explanation goes to standard error.
        PrintStream out = mesh.global().rows() == Rows.NAMES ? mesh.streams().err() : mesh.textOut();
        String id = promotedCluster.getId();
        List<Cluster> competingClusters;
        try {
            competingClusters = activeClusters().stream()
                    .filter(other -> !other.getId().equals(id) && !demotedIds.contains(other.getId()))
                    .filter(other -> other.getPriority() >= promotedCluster.getPriority())
                    .toList();
        } catch (RegistryException e) {
            // The promotion has succeeded, so the command must not fail.
            out.println(
                    "Failed to list the other clusters. To see where calls go: omnirelay mesh services resolve NAME");
            return;
        }
        String sentencePrefix = result.getDryRun() ? "Calls would " : "Calls ";
        if (competingClusters.isEmpty()) {
            out.println(sentencePrefix + "go to " + id + " for the services that have peers in it.");
            return;
        }
        List<Cluster> higherPriorityClusters = competingClusters.stream()
                .filter(other -> other.getPriority() > promotedCluster.getPriority())
                .toList();
        out.println(
                higherPriorityClusters.isEmpty()
                        ? sentencePrefix + "go to both " + id + " and " + joinIds(competingClusters, ", ")
                                + ", which are active with the same priority."
                        : sentencePrefix + "still go to " + joinIds(higherPriorityClusters, ", ")
                                + " (active, with a higher priority than " + id
                                + ") for the services that have peers there.");
        out.println("To move them: omnirelay mesh clusters promote " + id + " --from " + joinIds(competingClusters, ",")
                + " --reason TEXT --ticket TICKET");
    }

    private List<Cluster> activeClusters() {
        ListClustersRequest request = ListClustersRequest.newBuilder()
                .addStates(ClusterState.CLUSTER_STATE_ACTIVE)
                .build();
        return session.client()
                .pages(ClusterServiceGrpc.getListClustersMethod(), request, session.settings())
                .records(Cluster.class)
                .toList();
    }

    private static String joinIds(List<Cluster> clusters, String separator) {
        return clusters.stream().map(Cluster::getId).collect(Collectors.joining(separator));
    }
}
