package io.meshkit.domain.rebalance;

import io.meshkit.domain.services.ClusterSummaries;
import io.meshkit.domain.shards.OwnerEligibility;
import io.meshkit.domain.shards.Waiting;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ClusterChoice;
import io.meshkit.v1.RebalancePolicy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Ranks the nodes of a namespace whose {@link Eligibility} lets them receive shards: by their clusters, and then by how far
 * {@link Trials} trusts them.
 */
final class OwnerRanking {
    private final TreeSet<String> outranked = new TreeSet<>();
    private final List<NodeInfo> eligible;
    private final Comparator<NodeInfo> byCluster;
    private final Trials trials;

    OwnerRanking(
            StoreView view, OwnerEligibility owners, List<NodeInfo> nodes, List<ShardLoad> shards, Waiting waiting) {
        this.eligible = nodes.stream()
                .filter(node ->
                        node.isCandidate() && owners.eligibility(node.id()).refusal() == null)
                .toList();
        this.byCluster = clusterOrder(view, owners, nodes);
        this.trials = new Trials(owners, owners.ownersAreWorkers() ? eligible : List.of(), shards, waiting);
        // A worker that still serves shards keeps its cluster in use, although it has failed to start another one.
        eligible.stream()
                .filter(node -> !trials.isFailing(node.id()) || trials.hasSurvived(node.id(), 0))
                .min(byCluster)
                .ifPresent(best -> nodes.stream()
                        .filter(node -> byCluster.compare(node, best) > 0)
                        .forEach(node -> outranked.add(node.id())));
    }

    private static Comparator<NodeInfo> clusterOrder(StoreView view, OwnerEligibility owners, List<NodeInfo> nodes) {
        RebalancePolicy policy = owners.policy();
        Comparator<NodeInfo> allEqual = (_, _) -> 0;
        if (policy == null || policy.getClusters() != ClusterChoice.CLUSTER_CHOICE_BEST || !owners.usesReports()) {
            return allEqual;
        }
        return new ClusterSummaries()
                .orderOfClusters(view, nodes.stream().map(NodeInfo::clusterId).toList())
                .comparator(nodes, NodeInfo::clusterId, allEqual);
    }

    Trials trials() {
        return trials;
    }

    /** Returns true if the node's shards belong in a cluster with a better rank. */
    boolean isOutranked(String nodeId) {
        return outranked.contains(nodeId);
    }

    /** Returns true if the node counts when the fair shares are computed, provided that it is eligible. */
    boolean hasShare(String nodeId) {
        return !isOutranked(nodeId) && (!trials.isBackingOff(nodeId) || trials.hasShardsThatWork(nodeId));
    }

    /** Returns the eligible nodes that have not failed to start a shard, in groups of equal rank, the best first. */
    List<List<String>> healthyGroups() {
        TreeMap<NodeInfo, List<String>> groups =
                new TreeMap<>(byCluster.thenComparing(node -> trials.isDistrusted(node.id())));
        eligible.stream()
                .filter(node -> !trials.isFailing(node.id()))
                .forEach(node ->
                        groups.computeIfAbsent(node, _ -> new ArrayList<>()).add(node.id()));
        return List.copyOf(groups.values());
    }

    List<String> failingNodes() {
        return eligible.stream().map(NodeInfo::id).filter(trials::isFailing).toList();
    }

    /** Returns true if the proven workers alone would get more than twice their share. Those that back off do not count. */
    boolean lacksProvenWorkers() {
        return eligible.stream()
                        .filter(node -> !isOutranked(node.id())
                                && !trials.isBackingOff(node.id())
                                && !trials.isFailing(node.id()))
                        .mapToDouble(node -> trials.isOnTrial(node.id()) ? -node.weight() : node.weight())
                        .sum()
                < 0;
    }
}
