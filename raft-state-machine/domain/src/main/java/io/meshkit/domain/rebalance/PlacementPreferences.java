package io.meshkit.domain.rebalance;

import io.meshkit.domain.placement.PlacementStrategies;
import io.meshkit.domain.placement.PlacementStrategy;
import io.meshkit.v1.RebalancePolicy;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The soft placement preferences of a namespace's rebalance policy: its list of preferred nodes, and the node that its
 * placement strategy (such as rendezvous hashing) picks for each shard. A node here is a service instance that can own
 * shards. The balancer favours these nodes when it scores a shard's possible owners.
 *
 * <p>The choice for the last shard is cached, because it is needed once per candidate node. Not thread-safe.
 */
final class PlacementPreferences {
    private final TreeSet<String> nodes;
    private final PlacementStrategy.@Nullable Placer placer;
    private final String namespace;
    private @Nullable ShardLoad lastShard;
    private String lastChoice = "";

    PlacementPreferences(RebalancePolicy policy, String namespace, List<BalancedPeer> nodes, long shards) {
        this.namespace = namespace;
        this.nodes = new TreeSet<>(policy.getPreferredNodesList());
        var candidates = nodes.stream()
                .filter(BalancedPeer::acceptsNewShards)
                .map(BalancedPeer::candidate)
                .toList();
        this.placer = candidates.isEmpty()
                ? null
                : PlacementStrategies.find(policy.getStrategyId())
                        .map(strategy -> strategy.prepare(candidates, shards))
                        .orElse(null);
    }

    boolean isPreferred(String nodeId) {
        return nodes.contains(nodeId);
    }

    TreeSet<String> preferredNodeIds() {
        return nodes;
    }

    /**
     * Returns the id of the node that the policy's placement strategy picks; empty if there is no strategy or no node
     * accepts new shards.
     */
    String strategyChoice(ShardLoad shard) {
        if (placer == null) {
            return "";
        }
        if (lastShard != shard) {
            lastChoice = placer.place(namespace, shard.id(), shard.locality()).id();
            lastShard = shard;
        }
        return lastChoice;
    }
}
