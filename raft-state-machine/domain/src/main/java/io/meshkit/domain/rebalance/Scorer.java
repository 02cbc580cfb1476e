package io.meshkit.domain.rebalance;

import java.util.function.ToDoubleFunction;

/**
 * A soft criterion of shard placement, such as load or locality. The balancer gives a shard to the allowed node with
 * the highest weighted sum of all scores.
 *
 * @param id the key in a rebalance policy's {@code scorer_weights}
 * @param weight the default weight, which the policy can override
 * @param score rates a placement from 0 (worst) to 1 (best)
 */
record Scorer(String id, double weight, ToDoubleFunction<Placement> score) {
    /**
     * A possible placement of a shard on a node that does not have it yet.
     *
     * @param nodeIndex the candidate node's index in {@code distribution}
     * @param distribution the current assignment of shards to nodes
     */
    record Placement(ShardLoad shard, int nodeIndex, ShardDistribution distribution, PlacementPreferences preferences) {
        BalancedPeer node() {
            return distribution.nodes().get(nodeIndex);
        }
    }
}
