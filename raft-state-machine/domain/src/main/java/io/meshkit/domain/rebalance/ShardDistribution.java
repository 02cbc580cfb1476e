package io.meshkit.domain.rebalance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A mutable, in-memory assignment of a namespace's shards to nodes (peers), on which the balancer tries out moves. It
 * tracks each node's load, and how many shards of each anti-affinity group (shards that should be kept apart) are on
 * each node and in each zone.
 *
 * <p>Nodes are identified by their index in {@link #nodes}. A node's relative load is the total load of its shards
 * divided by its weight; the distribution is balanced when all nodes that accept shards have the same. Not thread-safe.
 */
final class ShardDistribution {
    private final List<BalancedPeer> nodes;
    private final TreeMap<String, Integer> indexById = new TreeMap<>();
    private final double[] loads;
    private final int[] shardCounts;
    private final List<List<ShardLoad>> shardsByNode = new ArrayList<>();
    /** The indexes of the nodes that accept new shards, by ascending relative load. */
    private final TreeSet<Integer> nodesByLoad;
    /** For each anti-affinity group, the number of its shards per node and per zone. */
    private final TreeMap<String, TreeMap<String, Integer>> countsByGroup = new TreeMap<>();

    private final TreeMap<String, Integer> groupSizes = new TreeMap<>();
    private final TreeMap<String, Integer> countsByZone = new TreeMap<>();
    private final int zoneCount;
    private final double totalWeight;
    private final boolean hasAllNodes;
    /** The total load to distribute. Excludes shards that stay on a node which accepts no new ones. */
    private double totalLoad;

    /**
     * Creates the distribution from the shards' current owners.
     *
     * @param nodes distinct, in the order in which to use nodes that are otherwise equal
     * @param shards all shards; a shard starts unassigned if its owner is not among the nodes or may not keep its
     *     shards
     * @param omittedWeight the weight of further idle nodes that accept shards, which counts towards the fair load
     */
    ShardDistribution(List<BalancedPeer> nodes, List<ShardLoad> shards, double omittedWeight) {
        this.hasAllNodes = omittedWeight == 0;
        this.nodes = nodes;
        this.loads = new double[nodes.size()];
        this.shardCounts = new int[nodes.size()];
        TreeSet<String> distinctZones = new TreeSet<>();
        double weightSum = 0;
        for (int i = 0; i < nodes.size(); i++) {
            indexById.put(nodes.get(i).id(), i);
            shardsByNode.add(new ArrayList<>());
            if (nodes.get(i).acceptsNewShards()) {
                distinctZones.add(nodes.get(i).candidate().zone());
                weightSum += nodes.get(i).weight();
            }
        }
        this.zoneCount = distinctZones.size();
        this.totalWeight = weightSum + omittedWeight;
        this.nodesByLoad = new TreeSet<>(
                Comparator.<Integer>comparingDouble(this::relativeLoad).thenComparingInt(i -> i));
        for (ShardLoad shard : shards) {
            groupSizes.merge(shard.group(), 1, Integer::sum);
            int nodeIndex = indexOf(shard.owner());
            if (nodeIndex >= 0 && nodes.get(nodeIndex).retainsShards()) {
                add(shard, nodeIndex);
            }
            if (nodeIndex < 0
                    || !nodes.get(nodeIndex).retainsShards()
                    || nodes.get(nodeIndex).acceptsNewShards()) {
                totalLoad += shard.load();
            }
        }
        for (int i = 0; i < nodes.size(); i++) {
            if (nodes.get(i).acceptsNewShards()) {
                nodesByLoad.add(i);
            }
        }
    }

    List<BalancedPeer> nodes() {
        return nodes;
    }

    boolean hasAllNodes() {
        return hasAllNodes;
    }

    /** Returns the node's index in {@link #nodes}, or −1. */
    int indexOf(String nodeId) {
        Integer nodeIndex = indexById.get(nodeId);
        return nodeIndex == null ? -1 : nodeIndex;
    }

    /** Returns the indexes of the nodes that accept new shards, the least loaded first. */
    TreeSet<Integer> nodesByLoad() {
        return nodesByLoad;
    }

    List<ShardLoad> shardsOn(int nodeIndex) {
        return shardsByNode.get(nodeIndex);
    }

    double load(int nodeIndex) {
        return loads[nodeIndex];
    }

    int count(int nodeIndex) {
        return shardCounts[nodeIndex];
    }

    double relativeLoad(int nodeIndex) {
        return loads[nodeIndex] / nodes.get(nodeIndex).weight();
    }

    /** Returns the number of shards in the node's zone. */
    int countInZone(int nodeIndex) {
        return countsByZone.getOrDefault(nodes.get(nodeIndex).candidate().zone(), 0);
    }

    /** Returns the number of shards on all nodes. */
    int totalCount() {
        return countsByZone.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Returns the relative load that each accepting node would have in a perfect balance. */
    double fairLoad() {
        return totalWeight == 0 ? 0 : totalLoad / totalWeight;
    }

    void add(ShardLoad shard, int nodeIndex) {
        updateTotals(nodeIndex, shard, 1);
        shardsByNode.get(nodeIndex).add(shard);
    }

    void remove(ShardLoad shard, int nodeIndex) {
        updateTotals(nodeIndex, shard, -1);
        shardsByNode.get(nodeIndex).remove(shard);
    }

    private void updateTotals(int nodeIndex, ShardLoad shard, int sign) {
        // The set is sorted by load, so the node must be taken out while its load changes.
        boolean wasInSortedSet = nodesByLoad.remove(nodeIndex);
        shardCounts[nodeIndex] += sign;
        countsByZone.merge(nodes.get(nodeIndex).candidate().zone(), sign, Integer::sum);
        // Reset an empty node to exactly 0, so that no rounding error remains.
        loads[nodeIndex] = shardCounts[nodeIndex] == 0 ? 0 : loads[nodeIndex] + sign * shard.load();
        if (wasInSortedSet) {
            nodesByLoad.add(nodeIndex);
        }
        if (!shard.group().isEmpty()) {
            TreeMap<String, Integer> group = countsByGroup.computeIfAbsent(shard.group(), unused -> new TreeMap<>());
            group.merge("node:" + nodes.get(nodeIndex).id(), sign, Integer::sum);
            group.merge("zone:" + nodes.get(nodeIndex).candidate().zone(), sign, Integer::sum);
        }
    }

    /** Returns how many shards of this shard's anti-affinity group are on the node. */
    int groupCountOnNode(ShardLoad shard, int nodeIndex) {
        return groupCount(shard, "node:" + nodes.get(nodeIndex).id());
    }

    int groupCountInZone(ShardLoad shard, int nodeIndex) {
        return groupCount(shard, "zone:" + nodes.get(nodeIndex).candidate().zone());
    }

    /** Returns the most shards of this shard's group that one zone may have if they are divided evenly. */
    int groupLimitPerZone(ShardLoad shard) {
        return Math.ceilDiv(groupSizes.getOrDefault(shard.group(), 0), Math.max(1, zoneCount));
    }

    private int groupCount(ShardLoad shard, String location) {
        TreeMap<String, Integer> group = countsByGroup.get(shard.group());
        return group == null ? 0 : group.getOrDefault(location, 0);
    }

    /** Returns the index of the most loaded node that accepts shards, or null if there is none. */
    @Nullable
    Integer mostLoaded() {
        return nodesByLoad.isEmpty() ? null : nodesByLoad.last();
    }

    /** Returns the largest deviation of an accepting node from its fair share, as a fraction of that share. */
    double imbalance() {
        double fairRelativeLoad = fairLoad();
        if (nodesByLoad.isEmpty() || fairRelativeLoad == 0) {
            return 0;
        }
        return Math.max(
                relativeLoad(nodesByLoad.last()) / fairRelativeLoad - 1,
                1 - relativeLoad(nodesByLoad.first()) / fairRelativeLoad);
    }
}
