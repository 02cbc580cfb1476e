package io.meshkit.domain.rebalance;

/**
 * A hard rule of shard placement, such as a node's capacity limit. The rebalancer never assigns a shard to a node (a
 * peer) for which the test fails. {@link PlacementRules} lists all constraints.
 *
 * @param description describes a violation, and is shown as the reason for moving the shard
 */
record Constraint(String description, Test test) {
    /** Decides whether a shard may be placed on a node. Implementations are stateless. */
    interface Test {
        /**
         * Returns true if the shard may be added to the node. The node must not already have the shard.
         *
         * @param nodeIndex the node's index in the distribution
         */
        boolean allows(ShardLoad shard, int nodeIndex, ShardDistribution distribution);
    }
}
