package io.meshkit.domain.rebalance;

import io.meshkit.domain.placement.Candidate;
import java.util.Collection;

/**
 * A peer (a service instance) as the shard balancer sees it: one that owns shards of the namespace, or is eligible to.
 *
 * @param candidate its id, location and weight; poor health lowers the weight
 * @param capacity the maximum total load of its shards; infinite if there is no limit
 * @param health from 0 (overloaded) to 1 (healthy), based on its own reports
 * @param acceptsNewShards true if it may receive more shards
 * @param retainsShards true if it may keep the shards that it has
 * @param isBackingOff true if it gets no shards for now, because of a failure
 */
record BalancedPeer(
        Candidate candidate,
        double capacity,
        double health,
        boolean acceptsNewShards,
        boolean retainsShards,
        boolean isBackingOff) {
    String id() {
        return candidate.id();
    }

    /** Returns true if the balancer may choose the node for any shard. */
    boolean isTarget() {
        return acceptsNewShards && !isBackingOff;
    }

    double weight() {
        return candidate.weight();
    }

    static double acceptingWeight(Collection<BalancedPeer> nodes) {
        return nodes.stream()
                .filter(BalancedPeer::acceptsNewShards)
                .mapToDouble(BalancedPeer::weight)
                .sum();
    }
}
