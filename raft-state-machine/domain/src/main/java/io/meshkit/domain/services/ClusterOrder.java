package io.meshkit.domain.services;

import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.v1.ClusterState;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * Ranks the instances of a service by the state of their clusters (groups of peers), for service discovery. Active
 * clusters come first, then the passive ones that an active cluster names as failover targets, then the other passive
 * ones. Ties are broken by distance from the client, then by cluster priority.
 *
 * <p>Clusters that are draining or in maintenance get no calls. Immutable.
 */
public record ClusterOrder(SortedMap<String, Position> positions) {
    /** Released nodes send this prefix too, so it must not change. */
    private static final String UNAVAILABLE_PREFIX = "cluster ";

    /**
     * What decides the order of one of the service's clusters.
     *
     * @param failoverRank its best position among the failover targets of the active clusters
     */
    public record Position(ClusterState state, int priority, int failoverRank, boolean hasBeenActive) {}

    /** Returns true if a change of these clusters can change the order. Any cluster may rank the passive ones. */
    public boolean dependsOn(Set<String> clusterIds) {
        return positions.keySet().stream().anyMatch(clusterIds::contains)
                || positions.keySet().stream().filter(this::isPassive).count() > 1;
    }

    /** Returns true if an endpoint was left out because of its cluster, which no field of the API tells. */
    public static boolean isUnavailableReason(String leftOut) {
        return leftOut.startsWith(UNAVAILABLE_PREFIX);
    }

    /** Returns why the cluster's peers must not receive calls; empty if they may. */
    String unavailableReason(String id) {
        return unavailableReason(cluster(id).state());
    }

    /** Returns why the peers of a cluster in this state must not receive calls; empty if they may. */
    public static String unavailableReason(ClusterState state) {
        return ClusterKind.isOutOfService(state) ? UNAVAILABLE_PREFIX + ServiceInstance.stateName(state) : "";
    }

    /**
     * Returns the order of the instances, best first; equal ones share the calls. A peer without a cluster ranks like
     * the best active cluster.
     */
    public <T> Comparator<T> comparator(List<T> instances, Function<T, String> clusterId, Comparator<T> byDistance) {
        int highestActivePriority = instances.stream()
                .map(clusterId)
                .filter(id -> !isPassive(id))
                .mapToInt(id -> cluster(id).priority())
                .max()
                .orElse(0);
        return Comparator.<T, Boolean>comparing(instance -> isPassive(clusterId.apply(instance)))
                .thenComparingInt(instance -> cluster(clusterId.apply(instance)).failoverRank())
                .thenComparing(byDistance)
                .thenComparing(
                        clusterId,
                        Comparator.comparingInt(id -> id.isEmpty()
                                ? -highestActivePriority
                                : -cluster(id).priority()));
    }

    boolean isPassive(String id) {
        return cluster(id).state() == ClusterState.CLUSTER_STATE_PASSIVE;
    }

    Position cluster(String id) {
        return Objects.requireNonNull(positions.get(id));
    }
}
