package io.meshkit.domain.placement;

import java.util.List;

/**
 * An algorithm that assigns the shards of a namespace to nodes (peers), such as rendezvous hashing. It must be
 * deterministic, so that every machine computes the same placement. Implementations are stateless.
 */
public interface PlacementStrategy {
    /** Returns the id by which a shard's {@code strategy_id} selects this strategy. */
    String id();

    /**
     * Returns a placer for one namespace's shards. If the strategy limits load, the placer is stateful.
     *
     * @param candidates the nodes: at least one, distinct and sorted by id
     * @param shards the number of shards that will be placed, from which a load limit is computed
     */
    Placer prepare(List<Candidate> candidates, long shards);

    /** Places shards; must be called in order of their ids. Not thread-safe. */
    interface Placer {
        /** Returns the shard's node. The hint is {@code zone:Z}, {@code region:R}, {@code R/Z} or empty. */
        Candidate place(String namespace, String shardId, String localityHint);
    }
}
