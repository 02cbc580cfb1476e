package io.meshkit.domain.placement;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The shard placement strategy {@code ring}: a consistent hash ring on which each node has 64 points per unit of
 * weight, at the hashes of {@code nodeId#replica}. A shard belongs to the first point at or after the hash of
 * {@code namespace/shardId}. If two points coincide, the node with the smaller id wins.
 *
 * <p>Source: Karger et al. 1997.
 */
final class HashRing implements PlacementStrategy {
    static final int POINTS_PER_WEIGHT = 64;

    @Override
    public String id() {
        return PlacementStrategies.RING;
    }

    /** Returns the number of points for a node of that weight, ≥ 1. */
    static long points(double weight) {
        return Math.max(1, (long) Math.rint(POINTS_PER_WEIGHT * weight));
    }

    @Override
    public Placer prepare(List<Candidate> candidates, long shards) {
        TreeMap<Long, Candidate> ring = new TreeMap<>(Long::compareUnsigned);
        for (Candidate candidate : candidates) {
            long points = points(candidate.weight());
            for (long replica = 0; replica < points; replica++) {
                ring.putIfAbsent(ShardHash.hash(candidate.id() + "#" + replica), candidate);
            }
        }
        return (namespace, shardId, hint) -> {
            Map.Entry<Long, Candidate> point = ring.ceilingEntry(ShardHash.hash(namespace + "/" + shardId));
            return (point == null ? ring.firstEntry() : point).getValue();
        };
    }
}
