package io.meshkit.domain.placement;

import java.util.List;

/**
 * The shard placement strategy {@code locality}, which chooses the node that owns a shard. It uses rendezvous hashing
 * among the nodes in the zone or region that the shard's locality hint names, or among all nodes if there is no hint or
 * no node matches it.
 */
public final class Locality implements PlacementStrategy {
    private static final String ZONE = "zone:";
    private static final String REGION = "region:";

    @Override
    public String id() {
        return "locality";
    }

    @Override
    public Placer prepare(List<Candidate> candidates, long shards) {
        return (namespace, shardId, hint) -> {
            List<Candidate> matchingCandidates = candidates.stream()
                    .filter(candidate -> matchesHint(candidate, hint))
                    .toList();
            return Rendezvous.PLAIN.best(
                    matchingCandidates.isEmpty() ? candidates : matchingCandidates, namespace, shardId);
        };
    }

    /**
     * Returns true if the hint is empty or matches the node. A hint is {@code zone:Z}, {@code region:R}, {@code R/Z},
     * or a bare zone or region name.
     */
    public static boolean matchesHint(Candidate candidate, String hint) {
        if (hint.isEmpty()) {
            return true;
        }
        if (hint.startsWith(ZONE)) {
            return candidate.zone().equals(hint.substring(ZONE.length()));
        }
        if (hint.startsWith(REGION)) {
            return candidate.region().equals(hint.substring(REGION.length()));
        }
        int slash = hint.indexOf('/');
        return slash >= 0
                ? candidate.region().equals(hint.substring(0, slash))
                        && candidate.zone().equals(hint.substring(slash + 1))
                : candidate.region().equals(hint) || candidate.zone().equals(hint);
    }
}
