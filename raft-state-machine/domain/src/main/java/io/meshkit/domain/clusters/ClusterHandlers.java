package io.meshkit.domain.clusters;

import static io.meshkit.domain.clusters.ClusterKind.CLUSTER;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.clusters.ClusterTransitions.Rpc;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.FieldMasks;
import io.meshkit.domain.validation.MergePaths;
import io.meshkit.v1.ChangeKind;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterMutationResponse;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.DeleteClusterRequest;
import io.meshkit.v1.DemoteClusterRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PromoteClusterRequest;
import io.meshkit.v1.UpdateClusterRequest;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Handles the mutations that create, update, promote, demote and delete clusters. A cluster is a group of peers
 * (service instances) in one region, and only ACTIVE clusters receive traffic.
 *
 * <p>Making a cluster ACTIVE increments the mesh-wide failover epoch, which callers can pass to guard against a
 * concurrent failover. Every mutation must name a change ticket. {@link ClusterTransitions} defines the allowed state
 * changes.
 */
public final class ClusterHandlers {
    private static final List<String> UPDATABLE_FIELDS = List.of(
            "region",
            "state",
            "priority",
            "failover_policy",
            "replication_endpoints",
            "owners",
            "dependencies",
            "ready",
            "meta.labels",
            "meta.annotations");

    private static final ClusterMutationResponse RESPONSE = ClusterMutationResponse.getDefaultInstance();

    private ClusterHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                RecordHandler.creating(
                        CLUSTER,
                        CreateClusterRequest.getDefaultInstance(),
                        RESPONSE,
                        request -> CLUSTER.refOf(request.getCluster()),
                        ClusterHandlers::checkCreate,
                        ClusterHandlers::create),
                RecordHandler.changing(
                        CLUSTER,
                        UpdateClusterRequest.getDefaultInstance(),
                        RESPONSE,
                        request -> CLUSTER.refOf(request.getCluster()),
                        ClusterHandlers::checkUpdate,
                        ClusterHandlers::update),
                RecordHandler.changing(
                        CLUSTER,
                        PromoteClusterRequest.getDefaultInstance(),
                        RESPONSE,
                        request -> CLUSTER.ref(request.getId()),
                        ClusterHandlers::checkPromote,
                        ClusterHandlers::promote),
                RecordHandler.changing(
                        CLUSTER,
                        DemoteClusterRequest.getDefaultInstance(),
                        RESPONSE,
                        request -> CLUSTER.ref(request.getId()),
                        ClusterHandlers::checkDemote,
                        ClusterHandlers::demote),
                RecordHandler.changing(
                        CLUSTER,
                        DeleteClusterRequest.getDefaultInstance(),
                        RESPONSE,
                        request -> CLUSTER.ref(request.getId()),
                        (request, check) -> check.id("id", request.getId()).requireTicket(request.getOptions()),
                        ClusterHandlers::delete));
    }

    private static void checkCreate(CreateClusterRequest request, Check check) {
        ClusterState state = request.getCluster().getState();
        ClusterChecks.checkComplete(request.getCluster(), check);
        check.requireTicket(request.getOptions())
                .that(
                        ClusterTransitions.allowsCreation(state),
                        () -> Errors.invalid(
                                "cluster.state",
                                "a cluster cannot be created in the state " + ClusterTransitions.displayName(state),
                                "Create it as ACTIVE or PASSIVE."));
    }

    private static Decision<Cluster> create(
            CommandContext context, CreateClusterRequest request, @Nullable Cluster current) {
        Cluster requestedCluster =
                request.getCluster().toBuilder().clearFailedOverAt().build();
        if (current != null) {
            // Creating an identical cluster again is a no-op, so that an import can be retried.
            Cluster.Builder recreatedCluster = withDefaultState(requestedCluster).toBuilder()
                    .setChangeKind(current.getChangeKind())
                    .setFailoverEpoch(current.getFailoverEpoch());
            if (current.hasFailedOverAt()) {
                recreatedCluster.setFailedOverAt(current.getFailedOverAt());
            }
            return CLUSTER.sameContent(current, recreatedCluster.build())
                    ? Decision.put(recreatedCluster.build())
                    : Decision.refuse(Errors.alreadyExists(
                            "cluster", current.getId(), current.getMeta().getModRevision(), "Update it instead."));
        }
        ErrorDetail error = checkDependenciesExist(context, requestedCluster);
        if (error == null) {
            error = checkMayAutomateFailover(context, requestedCluster);
        }
        if (error != null) {
            return Decision.refuse(error);
        }
        Cluster.Builder cluster =
                withDefaultState(requestedCluster).toBuilder().clearChangeKind().clearFailoverEpoch();
        if (requestedCluster.getState() != ClusterState.CLUSTER_STATE_ACTIVE) {
            return Decision.put(cluster.build());
        }
        long epoch = context.failoverEpoch() + 1;
        return Decision.putWithFailoverEpoch(cluster.setFailoverEpoch(epoch).build(), epoch);
    }

    private static Cluster withDefaultState(Cluster requestedCluster) {
        return requestedCluster.getState() == ClusterState.CLUSTER_STATE_UNSPECIFIED
                ? requestedCluster.toBuilder()
                        .setState(ClusterTransitions.INITIAL)
                        .build()
                : requestedCluster;
    }

    private static void checkUpdate(UpdateClusterRequest request, Check check) {
        if (request.hasUpdateMask() || request.getMergePathsCount() == 0) {
            FieldMasks.check(check, "cluster", request.getUpdateMask(), UPDATABLE_FIELDS);
        }
        MergePaths.check(check, Cluster.getDescriptor(), request.getMergePathsList(), UPDATABLE_FIELDS);
        List<String> paths = request.getUpdateMask().getPathsList();
        Cluster cluster = request.getCluster();
        if (request.getMergePathsCount() == 0) {
            ClusterChecks.checkGivenFields(cluster, check);
        } else {
            // The request holds only parts of some fields; the merged record is checked later.
            check.id("cluster.id", cluster.getId());
        }
        if (paths.contains("region")) {
            check.required("cluster.region", cluster.getRegion(), "Specify the cluster's region.");
        }
        if (paths.contains("owners")) {
            ClusterChecks.checkOwners(cluster, check);
        }
        if (paths.contains("state")) {
            check.known("cluster.state", cluster.getState());
        }
        check.requireTicket(request.getOptions());
    }

    private static Decision<Cluster> update(CommandContext context, UpdateClusterRequest request, Cluster current) {
        Cluster.Builder cluster = current.toBuilder();
        // The update mask replaces whole fields; merge paths change only parts of a field, such as one label.
        FieldMasks.copy(request.getUpdateMask(), request.getCluster(), cluster);
        MergePaths.copy(request.getMergePathsList(), request.getCluster(), cluster);
        // Check that the caller may write the updated record, before any other error reveals its content.
        ErrorDetail error = context.checkMayPut(CLUSTER.ref(current.getId()), cluster.build());
        if (error == null && request.getMergePathsCount() > 0) {
            Check mergedCheck = new Check();
            ClusterChecks.checkComplete(cluster.build(), mergedCheck);
            error = mergedCheck.error().orElse(null);
        }
        if (error == null) {
            error = ClusterTransitions.checkTransition(context.view(), current, cluster.getState(), Rpc.UPDATE);
        }
        if (error == null) {
            error = checkDependenciesExist(context, cluster.build());
        }
        if (error == null && !cluster.getFailoverPolicy().equals(current.getFailoverPolicy())) {
            error = checkMayAutomateFailover(context, cluster.build());
        }
        if (error != null) {
            return Decision.refuse(error);
        }
        if (cluster.getState() != current.getState()) {
            cluster.setChangeKind(ChangeKind.CHANGE_KIND_PLANNED);
        }
        return Decision.put(cluster.build());
    }

    private static void checkPromote(PromoteClusterRequest request, Check check) {
        check.id("id", request.getId())
                .requireReason(request.getOptions())
                .requireTicket(request.getOptions())
                .epoch("expectedFailoverEpoch", request.getExpectedFailoverEpoch());
        ClusterChecks.checkChangeKind(request.getChangeKind(), check);
    }

    private static Decision<Cluster> promote(CommandContext context, PromoteClusterRequest request, Cluster current) {
        ErrorDetail error = checkFailoverEpoch(context, request.getExpectedFailoverEpoch());
        if (error == null) {
            error = ClusterTransitions.checkTransition(
                    context.view(), current, ClusterState.CLUSTER_STATE_ACTIVE, Rpc.PROMOTE);
        }
        if (error != null) {
            return Decision.refuse(error);
        }
        if (current.getState() == ClusterState.CLUSTER_STATE_ACTIVE) {
            return Decision.put(current);
        }
        long epoch = context.failoverEpoch() + 1;
        Cluster promoted = current.toBuilder()
                .setState(ClusterState.CLUSTER_STATE_ACTIVE)
                .setChangeKind(plannedByDefault(request.getChangeKind()))
                .setFailoverEpoch(epoch)
                .build();
        return Decision.putWithFailoverEpoch(promoted, epoch);
    }

    private static void checkDemote(DemoteClusterRequest request, Check check) {
        check.id("id", request.getId())
                .requireReason(request.getOptions())
                .requireTicket(request.getOptions())
                .epoch("expectedFailoverEpoch", request.getExpectedFailoverEpoch());
        ClusterChecks.checkChangeKind(request.getChangeKind(), check);
    }

    private static Decision<Cluster> demote(CommandContext context, DemoteClusterRequest request, Cluster current) {
        ErrorDetail error = checkFailoverEpoch(context, request.getExpectedFailoverEpoch());
        if (error == null) {
            error = ClusterTransitions.checkTransition(
                    context.view(), current, ClusterState.CLUSTER_STATE_PASSIVE, Rpc.DEMOTE);
        }
        if (error != null) {
            return Decision.refuse(error);
        }
        if (current.getState() == ClusterState.CLUSTER_STATE_PASSIVE) {
            return Decision.put(current);
        }
        return Decision.put(current.toBuilder()
                .setState(ClusterState.CLUSTER_STATE_PASSIVE)
                .setChangeKind(plannedByDefault(request.getChangeKind()))
                .build());
    }

    private static Decision<Cluster> delete(CommandContext context, DeleteClusterRequest request, Cluster current) {
        String id = current.getId();
        if (current.getState() == ClusterState.CLUSTER_STATE_ACTIVE) {
            return Decision.refuse(Errors.precondition(
                    "cluster " + id + " is ACTIVE and cannot be deleted",
                    "Demote or drain it first, which requires another ACTIVE cluster."));
        }
        int peerCount = IndexScans.count(context.view(), RowKeys.referencesPrefix(RowKeys.PEERS_BY_CLUSTER, id));
        if (peerCount > 0) {
            return Decision.refuse(Errors.precondition(
                    "cluster " + id + " cannot be deleted, because it has " + IndexScans.formatCount(peerCount, "peer"),
                    "Deregister its peers or move them to another cluster first."));
        }
        int dependentCount = IndexScans.count(context.view(), ClusterKind.byDependencyPrefix(id));
        if (dependentCount > 0) {
            return Decision.refuse(Errors.precondition(
                    "cluster " + id + " cannot be deleted, because it is a dependency of "
                            + IndexScans.formatCount(dependentCount, "cluster"),
                    "Remove it from the dependencies of other clusters first."));
        }
        return Decision.remove();
    }

    private static ChangeKind plannedByDefault(ChangeKind kind) {
        return kind == ChangeKind.CHANGE_KIND_UNSPECIFIED ? ChangeKind.CHANGE_KIND_PLANNED : kind;
    }

    private static @Nullable ErrorDetail checkFailoverEpoch(CommandContext context, long expectedEpoch) {
        return expectedEpoch == 0 || expectedEpoch == context.failoverEpoch()
                ? null
                : Errors.staleFence("the mesh's failover epoch", expectedEpoch, context.failoverEpoch());
    }

    /**
     * Checks a new policy for automatic failover. The registry will act on it with its own rights, so the caller must
     * be allowed to make the same failover by hand.
     */
    private static @Nullable ErrorDetail checkMayAutomateFailover(CommandContext context, Cluster cluster) {
        if (!ClusterKind.failsOverAutomatically(cluster)) {
            return null;
        }
        Topology topology = Topology.of(context.view());
        ErrorDetail error = checkParticipant(context, topology, DemoteClusterRequest.getDefaultInstance(), cluster);
        for (String id : cluster.getFailoverPolicy().getTargetsList()) {
            if (error == null) {
                // A target may be created later. Until then it has no labels that could grant the right.
                Cluster target = Objects.requireNonNullElse(
                        CLUSTER.get(context.view(), CLUSTER.ref(id)),
                        Cluster.newBuilder().setId(id).build());
                error = checkParticipant(context, topology, PromoteClusterRequest.getDefaultInstance(), target);
            }
        }
        return error;
    }

    private static @Nullable ErrorDetail checkParticipant(
            CommandContext context, Topology topology, Message operation, Cluster cluster) {
        if (context.authority().checkAccess(operation, CLUSTER.refOf(cluster), cluster, context.timeMs()) != null) {
            return Errors.ofField(
                    ErrorCode.FORBIDDEN,
                    "cluster.failoverPolicy",
                    "automatic failover requires the right to call " + Requests.rpcName(operation) + " on cluster "
                            + cluster.getId() + ", which " + context.principal() + " lacks",
                    "Have an administrator either grant the permission or set the failover policy for you.");
        }
        return topology.region(cluster.getId()).isEmpty()
                ? null
                : Errors.precondition(
                        "cannot enable automatic failover: " + describeRegionRule(cluster.getId()),
                        "Set the failover mode to manual. To fail over to another region, run: omnirelay mesh clusters"
                                + " promote REGION --reason TEXT --ticket TICKET");
    }

    /** Explains why the cluster of a region takes no part in automatic failover. */
    public static String describeRegionRule(String id) {
        return id + " is a region, and regions support only manual failover";
    }

    private static @Nullable ErrorDetail checkDependenciesExist(CommandContext context, Cluster cluster) {
        for (String dependency : cluster.getDependenciesList()) {
            if (!CLUSTER.exists(context.view(), CLUSTER.ref(dependency))) {
                return Errors.missingReference(
                        "cluster.dependencies",
                        "cluster",
                        dependency,
                        "Create that cluster first, or remove it from the dependencies.");
            }
        }
        return null;
    }
}
