package io.omnirelay.cli.adapters;

import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.clusters.ClusterTransitions;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.DeleteClusterRequest;
import io.meshkit.v1.GetClusterRequest;
import io.meshkit.v1.ListClustersRequest;
import io.meshkit.v1.UpdateClusterRequest;
import io.omnirelay.cli.common.Masks;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts the clusters (groups of service instances) in a file into create and update requests, for {@code mesh
 * import} and {@code mesh apply}.
 *
 * <p>A cluster's state, such as active or passive, is updated separately from its other fields, with one request for
 * each allowed transition. A change to passive is sent at once, because later records of the file may depend on it.
 * Other state changes are sent after all records.
 */
final class ClusterAdapter extends RecordAdapter {
    ClusterAdapter() {
        super(
                ClusterKind.CLUSTER,
                "clusters",
                "cluster",
                CreateClusterRequest.getDefaultInstance(),
                GetClusterRequest.getDefaultInstance(),
                ListClustersRequest.getDefaultInstance(),
                DeleteClusterRequest.getDefaultInstance());
    }

    @Override
    public List<Reference> references(Message record) {
        return Reference.forNames(ClusterKind.CLUSTER, ((Cluster) record).getDependenciesList());
    }

    /** If the file omits the cluster's state, fills in the existing state, so that it does not count as a change. */
    @Override
    public Message normalized(Message record, Message existing, Set<String> autoBalancedNamespaces) {
        return state(record) == ClusterState.CLUSTER_STATE_UNSPECIFIED ? withState(record, state(existing)) : record;
    }

    /** If the record's state is not a valid initial state, creates the cluster as passive. */
    @Override
    public Message createRequest(Message record) {
        boolean isAllowed = ClusterTransitions.allowsCreation(state(record));
        return super.createRequest(isAllowed ? record : withState(record, ClusterTransitions.INITIAL));
    }

    /** Returns the requests that move a cluster that had to be created as passive to the state in the file. */
    @Override
    public List<Message> stateChangesAfterCreation(Message record) {
        return ClusterTransitions.allowsCreation(state(record))
                ? List.of()
                : transitionRequests(record, ClusterTransitions.INITIAL);
    }

    @Override
    public @Nullable Message updateRequest(Message desired, Message existing) {
        FieldMask mask = Masks.ofDifference(desired, existing);
        // A file from before a failover fails anyway, because it cannot promote. It must fail before it has made the
        // failed cluster a failover target again.
        if (mask.getPathsList().contains("ready")
                && state(desired) == ClusterState.CLUSTER_STATE_ACTIVE
                && state(existing) == ClusterState.CLUSTER_STATE_PASSIVE) {
            mask = mask.toBuilder().addPaths("state").build();
        }
        return mask.getPathsCount() == 0 ? null : maskedUpdate((Cluster) desired, mask);
    }

    @Override
    public List<Message> earlyStateChanges(Message desired, Message existing) {
        return state(desired) == ClusterState.CLUSTER_STATE_PASSIVE
                ? transitionRequests(desired, state(existing))
                : List.of();
    }

    @Override
    public List<Message> lateStateChanges(Message desired, Message existing) {
        return state(desired) == ClusterState.CLUSTER_STATE_PASSIVE
                ? List.of()
                : transitionRequests(desired, state(existing));
    }

    /** Returns one update request for each state on the path from {@code from} to the desired state. */
    private static List<Message> transitionRequests(Message desired, ClusterState from) {
        Cluster idOnlyCluster =
                Cluster.newBuilder().setId(((Cluster) desired).getId()).build();
        FieldMask mask = FieldMask.newBuilder().addPaths("state").build();
        return ClusterTransitions.updatePath(from, state(desired)).stream()
                .map(state -> maskedUpdate(withState(idOnlyCluster, state), mask))
                .toList();
    }

    private static Message maskedUpdate(Cluster cluster, FieldMask mask) {
        return UpdateClusterRequest.newBuilder()
                .setCluster(cluster)
                .setUpdateMask(mask)
                .build();
    }

    private static ClusterState state(Message cluster) {
        return ((Cluster) cluster).getState();
    }

    private static Cluster withState(Message cluster, ClusterState state) {
        return ((Cluster) cluster).toBuilder().setState(state).build();
    }
}
