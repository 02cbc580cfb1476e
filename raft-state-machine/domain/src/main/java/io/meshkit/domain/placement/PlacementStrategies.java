package io.meshkit.domain.placement;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The table of all placement strategies, the algorithms that choose the node for a shard. A shard selects one by its
 * {@code strategy_id}. A new strategy must be added here.
 */
public final class PlacementStrategies {
    /** The strategy for shards that do not specify one. */
    public static final String DEFAULT = "rendezvous";

    /** The consistent hash ring, the only strategy whose cost grows with the nodes' weights. */
    public static final String RING = "ring";

    private static final TreeMap<String, PlacementStrategy> BY_ID = new TreeMap<>();

    static {
        add(Rendezvous.PLAIN);
        add(Rendezvous.WEIGHTED);
        add(new BoundedRendezvous());
        add(new HashRing());
        add(new Locality());
    }

    private PlacementStrategies() {}

    public static Optional<PlacementStrategy> find(String id) {
        return Optional.ofNullable(BY_ID.get(id));
    }

    public static List<String> ids() {
        return List.copyOf(BY_ID.keySet());
    }

    /** Returns the total number of points (virtual nodes) that these candidate nodes would have on the hash ring. */
    public static long ringPoints(List<Candidate> candidates) {
        return candidates.stream()
                .mapToLong(candidate -> HashRing.points(candidate.weight()))
                .sum();
    }

    private static void add(PlacementStrategy strategy) {
        if (BY_ID.put(strategy.id(), strategy) != null) {
            throw new IllegalStateException("two strategies are called " + strategy.id());
        }
    }
}
