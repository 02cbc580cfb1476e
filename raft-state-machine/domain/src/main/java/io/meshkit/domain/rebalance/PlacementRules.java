package io.meshkit.domain.rebalance;

import io.meshkit.domain.placement.Locality;
import io.meshkit.domain.rebalance.policy.ScorerIds;
import java.util.List;

/**
 * The rules by which the balancer chooses a node (a peer) for a shard. Constraints are hard rules that exclude a node.
 * Scorers rate the remaining nodes from 0 to 1, and the highest weighted sum wins. A new rule must be added here.
 *
 * <p>A spread group is a set of shards with the same anti-affinity label, which must be on different nodes and evenly
 * divided among zones. Each constraint consists of the reason that is shown if it excludes a node, and a condition that
 * an allowed node meets.
 */
final class PlacementRules {
    static final List<Constraint> CONSTRAINTS = List.of(
            new Constraint(
                    "the node has no capacity left",
                    (shard, nodeIndex, distribution) -> distribution.load(nodeIndex) + shard.load()
                            <= distribution.nodes().get(nodeIndex).capacity()),
            new Constraint(
                    "the node has a shard of the same spread group",
                    (shard, nodeIndex, distribution) ->
                            shard.group().isEmpty() || distribution.groupCountOnNode(shard, nodeIndex) == 0),
            new Constraint(
                    "the zone has its part of the spread group",
                    (shard, nodeIndex, distribution) -> shard.group().isEmpty()
                            || distribution.groupCountInZone(shard, nodeIndex)
                                    < distribution.groupLimitPerZone(shard)));

    /**
     * The scorers, each with its id and default weight. "preference" favors the nodes that the rebalance policy
     * prefers, and "placement" the node that the policy's placement strategy picks.
     */
    static final List<Scorer> SCORERS = List.of(
            new Scorer(ScorerIds.LOAD, 10, PlacementRules::loadScore),
            new Scorer(ScorerIds.LOCALITY, 5, placement -> {
                String hint = placement.shard().locality();
                return !hint.isEmpty() && Locality.matchesHint(placement.node().candidate(), hint) ? 1 : 0;
            }),
            new Scorer(ScorerIds.PREFERENCE, 3, placement -> {
                return placement.preferences().isPreferred(placement.node().id()) ? 1 : 0;
            }),
            new Scorer(ScorerIds.HEALTH, 3, placement -> placement.node().health()),
            new Scorer(ScorerIds.PLACEMENT, 1, placement -> {
                String choice = placement.preferences().strategyChoice(placement.shard());
                return choice.equals(placement.node().id()) ? 1 : 0;
            }));

    private PlacementRules() {}

    /** Scores the node's load with the shard: 1 for none, ½ for its fair share, 0 for twice that or more. */
    private static double loadScore(Scorer.Placement placement) {
        ShardDistribution distribution = placement.distribution();
        double relativeLoadAfter =
                (distribution.load(placement.nodeIndex()) + placement.shard().load())
                        / placement.node().weight();
        return 1 - Math.min(1, relativeLoadAfter / (2 * distribution.fairLoad()));
    }
}
