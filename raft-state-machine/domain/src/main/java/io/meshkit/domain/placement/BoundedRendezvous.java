package io.meshkit.domain.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The placement strategy {@code bounded-rendezvous}: weighted rendezvous hashing in which no node gets more than 25%
 * above its fair share of shards. If a shard's best node is full, the shard goes to the next best.
 *
 * <p>Shards are placed in order of their ids, so that the same shards and nodes always give the same placement.
 *
 * <p>Source: Mirrokni, Thorup and Zadimoghaddam 2018, Consistent Hashing with Bounded Loads.
 */
final class BoundedRendezvous implements PlacementStrategy {
    /** The maximum load of a node, relative to its fair share. */
    static final double LOAD_MAX = 1.25;

    private record RankedCandidate(int candidate, double rank) {}

    @Override
    public String id() {
        return "bounded-rendezvous";
    }

    @Override
    public Placer prepare(List<Candidate> candidates, long shards) {
        double totalWeight = candidates.stream().mapToDouble(Candidate::weight).sum();
        long[] freeSlots = new long[candidates.size()];
        for (int i = 0; i < freeSlots.length; i++) {
            freeSlots[i] =
                    (long) Math.ceil(LOAD_MAX * shards * candidates.get(i).weight() / totalWeight);
        }
        return (namespace, shardId, hint) -> {
            List<RankedCandidate> ranking = new ArrayList<>(candidates.size());
            for (int i = 0; i < candidates.size(); i++) {
                ranking.add(new RankedCandidate(i, Rendezvous.WEIGHTED.rank(candidates.get(i), namespace, shardId)));
            }
            // The sort is stable, so among equal ranks the candidate that is listed first wins.
            ranking.sort(Comparator.comparingDouble(RankedCandidate::rank).reversed());
            for (RankedCandidate rankedCandidate : ranking) {
                if (freeSlots[rankedCandidate.candidate()] > 0) {
                    freeSlots[rankedCandidate.candidate()]--;
                    return candidates.get(rankedCandidate.candidate());
                }
            }
            // All nodes are full, which happens only if more shards are placed than prepare() was given.
            return candidates.get(ranking.getFirst().candidate());
        };
    }
}
