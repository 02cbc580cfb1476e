package io.meshkit.domain.rebalance;

import io.meshkit.domain.shards.OwnerEligibility;
import java.util.List;
import java.util.SortedMap;

/**
 * The peers of one {@link PeerPool}, read once for the status of all namespaces that have this pool. A namespace has use
 * for only so many idle peers, so its status counts the others by their weight alone. Otherwise a list of all statuses
 * would cost the namespaces times the peers.
 *
 * @param order the ids, with those that accept shards first and from each zone in turn
 * @param acceptingWeight the total weight of the nodes that accept shards
 */
record SharedCandidates(
        OwnerEligibility owners,
        SortedMap<String, NodeInfo> infos,
        SortedMap<String, BalancedPeer> nodes,
        List<String> order,
        double acceptingWeight) {
    /** The balancer compares no more nodes for a shard. */
    static final int IDLE_MAX = 64;

    static SharedCandidates of(
            OwnerEligibility owners, SortedMap<String, NodeInfo> infos, SortedMap<String, BalancedPeer> nodes) {
        return new SharedCandidates(
                owners,
                infos,
                nodes,
                NodeOrder.sorted("", nodes.values()).stream()
                        .map(BalancedPeer::id)
                        .toList(),
                BalancedPeer.acceptingWeight(nodes.values()));
    }

    /** Returns the first candidates, up to the given number. */
    List<String> sample(int size) {
        return order.subList(0, Math.min(order.size(), size));
    }
}
