package io.meshkit.domain.clusters;

import static io.meshkit.v1.ClusterState.CLUSTER_STATE_ACTIVE;
import static io.meshkit.v1.ClusterState.CLUSTER_STATE_DRAINING;
import static io.meshkit.v1.ClusterState.CLUSTER_STATE_MAINTENANCE;
import static io.meshkit.v1.ClusterState.CLUSTER_STATE_PASSIVE;

import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.ErrorDetail;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Defines which state changes of a cluster record are allowed, and which RPC may make each. A cluster here is a group
 * of the user's service instances (peers), not the Raft cluster.
 *
 * <p>The last ACTIVE cluster cannot leave that state, so once there is an ACTIVE cluster there always is one.
 */
public final class ClusterTransitions {
    /** The state of a cluster that is created without one. */
    public static final ClusterState INITIAL = CLUSTER_STATE_PASSIVE;

    enum Rpc {
        PROMOTE,
        DEMOTE,
        UPDATE
    }

    private record Transition(ClusterState from, ClusterState to, Rpc rpc) {
        @Override
        public String toString() {
            return displayName(from) + " → " + displayName(to) + " ("
                    + rpc.name().toLowerCase(Locale.ROOT) + ")";
        }
    }

    private static final List<Transition> ALLOWED_TRANSITIONS = List.of(
            new Transition(CLUSTER_STATE_PASSIVE, CLUSTER_STATE_ACTIVE, Rpc.PROMOTE),
            new Transition(CLUSTER_STATE_ACTIVE, CLUSTER_STATE_PASSIVE, Rpc.DEMOTE),
            new Transition(CLUSTER_STATE_ACTIVE, CLUSTER_STATE_DRAINING, Rpc.UPDATE),
            new Transition(CLUSTER_STATE_PASSIVE, CLUSTER_STATE_DRAINING, Rpc.UPDATE),
            new Transition(CLUSTER_STATE_DRAINING, CLUSTER_STATE_PASSIVE, Rpc.UPDATE),
            new Transition(CLUSTER_STATE_DRAINING, CLUSTER_STATE_MAINTENANCE, Rpc.UPDATE),
            new Transition(CLUSTER_STATE_MAINTENANCE, CLUSTER_STATE_DRAINING, Rpc.UPDATE));

    private ClusterTransitions() {}

    /** Returns true if a request to create a cluster may have this state. */
    public static boolean allowsCreation(ClusterState state) {
        return state == ClusterState.CLUSTER_STATE_UNSPECIFIED || state == CLUSTER_STATE_ACTIVE || state == INITIAL;
    }

    /**
     * Returns the sequence of states that UpdateCluster calls must set to move a cluster to the target state. If the
     * change needs a promotion or a demotion, it returns only the target, so that the update fails with an error that
     * names the right RPC.
     */
    public static List<ClusterState> updatePath(ClusterState from, ClusterState to) {
        if (from == to) {
            return List.of();
        }
        if (ALLOWED_TRANSITIONS.stream().noneMatch(transition -> transition.from() == from && transition.to() == to)) {
            for (ClusterState intermediateState : ClusterState.values()) {
                if (ALLOWED_TRANSITIONS.contains(new Transition(from, intermediateState, Rpc.UPDATE))
                        && ALLOWED_TRANSITIONS.contains(new Transition(intermediateState, to, Rpc.UPDATE))) {
                    return List.of(intermediateState, to);
                }
            }
        }
        return List.of(to);
    }

    /** Returns an error if the RPC may not move the cluster to that state, or null. A no-op is always allowed. */
    static @Nullable ErrorDetail checkTransition(StoreView view, Cluster cluster, ClusterState to, Rpc rpc) {
        ClusterState from = cluster.getState();
        if (from == to) {
            return null;
        }
        if (!ALLOWED_TRANSITIONS.contains(new Transition(from, to, rpc))) {
            return Errors.precondition(
                    "cluster " + cluster.getId() + " cannot go from "
                            + displayName(cluster.getState())
                            + " to " + displayName(to) + " with the "
                            + rpc.name().toLowerCase(Locale.ROOT) + " operation",
                    "Use one of these transitions: " + describeTransitionsFrom(from) + ".");
        }
        if (from == CLUSTER_STATE_ACTIVE && isLastActive(view)) {
            return Errors.precondition(
                    "cluster " + cluster.getId() + " is the last ACTIVE one, and one cluster must stay ACTIVE",
                    "Promote another cluster first.");
        }
        return null;
    }

    static String displayName(ClusterState state) {
        return state.name().replace("CLUSTER_STATE_", "");
    }

    private static String describeTransitionsFrom(ClusterState from) {
        return String.join(
                ", ",
                ALLOWED_TRANSITIONS.stream()
                        .filter(transition -> transition.from() == from)
                        .map(Transition::toString)
                        .toList());
    }

    private static boolean isLastActive(StoreView view) {
        // The index has one row per ACTIVE cluster, including the one being changed. So check for a second row.
        byte[] prefix = ClusterKind.byStatePrefix(CLUSTER_STATE_ACTIVE);
        try (Cursor cursor = view.scan(Tables.INDEX, prefix, Keys.prefixEnd(prefix))) {
            cursor.next();
            return !cursor.next();
        }
    }
}
