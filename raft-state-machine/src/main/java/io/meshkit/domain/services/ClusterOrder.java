package io.meshkit.domain.services;

import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Ranks the instances of a service by the state of their clusters (groups of peers), for service discovery. Active
 * clusters come first, then the passive ones that an active cluster names as failover targets, then the other passive
 * ones. Ties are broken by distance from the client, then by cluster priority.
 *
 * <p>Clusters that are draining or in maintenance get no calls. Immutable.
 */
public final class ClusterOrder {
    private final TreeMap<String, Cluster> clusters;

    /** For each passive cluster, its best position among the failover targets of the active ones. */
    private final TreeMap<String, Integer> failoverRanks = new TreeMap<>();

    /** Creates the order in which the targets of all active clusters count. */
    public ClusterOrder(Collection<Cluster> clusterRecords) {
        clusters = new TreeMap<>();
        clusterRecords.forEach(cluster -> clusters.put(cluster.getId(), cluster));
        clusters.keySet().stream().filter(this::isActive).forEach(this::rankTargets);
    }

    private ClusterOrder(TreeMap<String, Cluster> clusters) {
        this.clusters = clusters;
    }

    /**
     * Returns the order for one service, in which only the targets of its own active clusters count. If all of its
     * peers there have been deregistered, restricted targets keep their positions, because only a caller with rights to
     * such a cluster can make it a target.
     */
    ClusterOrder forService(List<ServiceInstance> instances) {
        ClusterOrder order = new ClusterOrder(clusters);
        TreeSet<String> ids = new TreeSet<>();
        instances.forEach(instance -> ids.add(instance.clusterId()));
        List<String> activeIds = ids.stream().filter(this::isActive).toList();
        activeIds.forEach(order::rankTargets);
        if (activeIds.isEmpty()) {
            ids.stream()
                    .filter(id -> ClusterKind.isRestricted(cluster(id)))
                    .forEach(id -> order.failoverRanks.put(id, failoverRank(id)));
        }
        order.failoverRanks.keySet().retainAll(ids);
        return order;
    }

    private void rankTargets(String activeId) {
        List<String> targetIds = cluster(activeId).getFailoverPolicy().getTargetsList();
        targetIds.stream()
                .filter(this::isPassive)
                .forEach(id -> failoverRanks.merge(id, targetIds.indexOf(id), Math::min));
    }

    private int failoverRank(String id) {
        return failoverRanks.getOrDefault(id, Integer.MAX_VALUE);
    }

    /** Returns why the cluster's peers must not receive calls; empty if they may. */
    String unavailableReason(String id) {
        ClusterState state = cluster(id).getState();
        return state == ClusterState.CLUSTER_STATE_DRAINING || state == ClusterState.CLUSTER_STATE_MAINTENANCE
                ? "cluster " + ServiceInstance.stateName(state)
                : "";
    }

    /**
     * Returns the order of the instances, best first; equal ones share the calls. A peer without a cluster ranks like
     * the best active cluster.
     */
    Comparator<ServiceInstance> comparator(List<ServiceInstance> instances, Comparator<ServiceInstance> byDistance) {
        int highestActivePriority = instances.stream()
                .map(ServiceInstance::clusterId)
                .filter(id -> !isPassive(id))
                .mapToInt(id -> cluster(id).getPriority())
                .max()
                .orElse(0);
        return Comparator.<ServiceInstance, Boolean>comparing(instance -> isPassive(instance.clusterId()))
                .thenComparingInt(instance -> failoverRank(instance.clusterId()))
                .thenComparing(byDistance)
                .thenComparingInt(instance -> instance.clusterId().isEmpty()
                        ? -highestActivePriority
                        : -cluster(instance.clusterId()).getPriority());
    }

    private boolean isActive(String id) {
        return cluster(id).getState() == ClusterState.CLUSTER_STATE_ACTIVE;
    }

    private boolean isPassive(String id) {
        return cluster(id).getState() == ClusterState.CLUSTER_STATE_PASSIVE;
    }

    private Cluster cluster(String id) {
        return clusters.getOrDefault(id, Cluster.getDefaultInstance());
    }
}
