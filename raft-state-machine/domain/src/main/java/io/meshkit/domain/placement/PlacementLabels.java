package io.meshkit.domain.placement;

import io.meshkit.v1.Peer;
import io.meshkit.v1.Shard;

/**
 * Reads the labels with which users influence shard placement: a peer's weight and capacity, and a shard's preferred
 * location and anti-affinity group. Labels are free text, so an invalid value is treated as absent.
 */
public final class PlacementLabels {
    public static final double WEIGHT_MIN = 0.001;
    public static final double WEIGHT_MAX = 1000;

    private static final String WEIGHT = "meshkit.io/weight";
    private static final String CAPACITY = "meshkit.io/capacity";
    private static final String LOCALITY = "meshkit.io/locality";
    private static final String SPREAD = "meshkit.io/spread";

    private PlacementLabels() {}

    /** Returns the peer's share of shards relative to other peers; 1 by default. */
    public static double weight(Peer peer) {
        double weight = parseOrDefault(peer.getMeta().getLabelsOrDefault(WEIGHT, ""), 1);
        return weight >= WEIGHT_MIN && weight <= WEIGHT_MAX ? weight : 1;
    }

    /** Returns the limit on the total load of the peer's shards (the sum of their capacity hints); 0 means no limit. */
    public static double capacity(Peer peer) {
        double capacity = parseOrDefault(peer.getMeta().getLabelsOrDefault(CAPACITY, ""), 0);
        return capacity > 0 && Double.isFinite(capacity) ? capacity : 0;
    }

    /** Returns the shard's preferred location: {@code zone:Z}, {@code region:R}, {@code R/Z} or empty. */
    public static String locality(Shard shard) {
        return shard.getMeta().getLabelsOrDefault(LOCALITY, "");
    }

    /** Returns the anti-affinity group, whose shards go to different nodes and, if possible, different zones. */
    public static String spreadGroup(Shard shard) {
        return shard.getMeta().getLabelsOrDefault(SPREAD, "");
    }

    private static double parseOrDefault(String label, double defaultValue) {
        try {
            return label.isEmpty() ? defaultValue : Double.parseDouble(label);
        } catch (NumberFormatException e) {
            return defaultValue;
        }
    }
}
