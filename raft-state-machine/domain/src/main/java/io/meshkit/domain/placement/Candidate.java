package io.meshkit.domain.placement;

/**
 * A node (a peer) to which a {@link PlacementStrategy} can assign shards.
 *
 * @param weight its share of shards relative to other nodes; finite and positive
 * @param region empty if unknown
 * @param zone empty if unknown
 */
public record Candidate(String id, double weight, String region, String zone) {}
