package io.meshkit.domain.placement;

import java.util.List;
import java.util.function.DoubleBinaryOperator;

/**
 * Places shards by rendezvous (highest random weight) hashing: every node has a hash score for each shard, and the
 * highest wins, so removing a node moves only its own shards. Among equal scores the smaller id wins.
 *
 * <p>{@code rendezvous} multiplies the score by the weight, so that it places shards as the earlier .NET implementation
 * of OmniRelay does; shares are then not proportional to the weights. {@code weighted-rendezvous} uses −weight /
 * ln(score), which makes them proportional.
 *
 * <p>Source: Thaler and Ravishankar 1998; weights: Schindelhauer and Schomaker 2005.
 *
 * @param rank computes the rank from a score in [0, 1] and a weight; the highest wins
 */
record Rendezvous(String id, DoubleBinaryOperator rank) implements PlacementStrategy {
    private static final double WEIGHT_MIN = 0.001;

    /** Scores are clamped to this range, so that their logarithm is finite and not 0. */
    private static final double SCORE_MIN = 0x1p-64;

    private static final double SCORE_MAX = 1 - 0x1p-53;

    static final Rendezvous PLAIN =
            new Rendezvous("rendezvous", (score, weight) -> score * Math.max(WEIGHT_MIN, weight));

    static final Rendezvous WEIGHTED = new Rendezvous(
            "weighted-rendezvous",
            (score, weight) -> -weight / StrictMath.log(Math.min(SCORE_MAX, Math.max(SCORE_MIN, score))));

    @Override
    public Placer prepare(List<Candidate> candidates, long shards) {
        return (namespace, shardId, hint) -> best(candidates, namespace, shardId);
    }

    /** Returns the candidate with the highest rank. The list must be non-empty and sorted by id. */
    Candidate best(List<Candidate> candidates, String namespace, String shardId) {
        Candidate best = candidates.getFirst();
        double highestRank = rank(best, namespace, shardId);
        for (Candidate candidate : candidates.subList(1, candidates.size())) {
            double rank = rank(candidate, namespace, shardId);
            if (rank > highestRank) {
                best = candidate;
                highestRank = rank;
            }
        }
        return best;
    }

    double rank(Candidate candidate, String namespace, String shardId) {
        return rank.applyAsDouble(ShardHash.score(namespace, shardId, candidate.id()), candidate.weight());
    }
}
