package io.meshkit.domain.clusters;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.ErrorDetail;
import java.util.Locale;

/** The errors of mutations of clusters. */
final class ClusterErrors {
    private ClusterErrors() {}

    // Invalid fields

    static ErrorDetail noOwners() {
        return Errors.invalid("cluster.owners", "the cluster has no owners", "Specify at least one owner.");
    }

    static ErrorDetail noFailoverTarget() {
        return Errors.invalid(
                "cluster.failoverPolicy.targets",
                "automatic failover has no target",
                "Specify at least one cluster that can take over.");
    }

    static ErrorDetail selfReference(String field, Cluster cluster) {
        return Errors.invalid(
                field,
                "cluster " + cluster.getId() + " cannot appear in its own " + field,
                "List only other clusters.");
    }

    // Creating, updating and deleting

    static ErrorDetail invalidInitialState(ClusterState state) {
        return Errors.invalid(
                "cluster.state",
                "a cluster cannot be created in the state " + ClusterTransitions.displayName(state),
                "Create it as ACTIVE or PASSIVE.");
    }

    static ErrorDetail alreadyExists(Cluster current) {
        return Errors.alreadyExists(
                "cluster", current.getId(), current.getMeta().getModRevision(), "Update it instead.");
    }

    static ErrorDetail stillActive(String id) {
        return Errors.precondition(
                "cluster " + id + " is ACTIVE and cannot be deleted",
                "Demote or drain it first, which requires another ACTIVE cluster.");
    }

    static ErrorDetail hasPeers(String id, int peerCount) {
        return Errors.precondition(
                "cluster " + id + " cannot be deleted, because it has " + IndexScans.formatCount(peerCount, "peer"),
                "Deregister its peers or move them to another cluster first.");
    }

    static ErrorDetail hasDependents(int dependentCount, String id) {
        return Errors.precondition(
                "cluster " + id + " cannot be deleted, because it is a dependency of "
                        + IndexScans.formatCount(dependentCount, "cluster"),
                "Remove it from the dependencies of other clusters first.");
    }

    static ErrorDetail automaticFailoverForbidden(Message operation, Cluster cluster, String principal) {
        return Errors.ofField(
                ErrorCode.FORBIDDEN,
                "cluster.failoverPolicy",
                "automatic failover requires the right to call " + Requests.rpcName(operation) + " on cluster "
                        + cluster.getId() + ", which " + principal + " lacks",
                "Have an administrator either grant the permission or set the failover policy for you.");
    }

    static ErrorDetail automaticRegionFailover(Cluster cluster) {
        return Errors.precondition(
                "cannot enable automatic failover: " + ClusterHandlers.describeRegionRule(cluster.getId()),
                "Set the failover mode to manual. To fail over to another region, run:"
                        + " omnirelay mesh clusters promote REGION --reason TEXT --ticket TICKET");
    }

    static ErrorDetail dependencyNotFound(String dependency) {
        return Errors.missingReference(
                "cluster.dependencies",
                "cluster",
                dependency,
                "Create that cluster first, or remove it from the dependencies.");
    }

    // Changes of state

    static ErrorDetail illegalTransition(
            Cluster cluster, ClusterState to, ClusterTransitions.Rpc rpc, String allowedTransitions) {
        return Errors.precondition(
                "cluster " + cluster.getId() + " cannot go from " + ClusterTransitions.displayName(cluster.getState())
                        + " to " + ClusterTransitions.displayName(to) + " with the "
                        + rpc.name().toLowerCase(Locale.ROOT) + " operation",
                "Use one of these transitions: " + allowedTransitions + ".");
    }

    static ErrorDetail lastActive(Cluster cluster) {
        return Errors.precondition(
                "cluster " + cluster.getId() + " is the last ACTIVE one, and one cluster must stay ACTIVE",
                "Promote another cluster first.");
    }
}
