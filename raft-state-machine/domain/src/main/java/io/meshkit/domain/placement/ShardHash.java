package io.meshkit.domain.placement;

import io.meshkit.api.XxHash64;
import java.nio.charset.StandardCharsets;

/**
 * The hash function of all shard placement strategies: XXH64 with seed 0 over the UTF-8 text. It matches the original
 * .NET system, so that both compute the same placements.
 */
final class ShardHash {
    /** The largest unsigned hash, 2^64 − 1, which rounds to 2^64 as a double. */
    private static final double HASH_MAX = 0x1p64;

    private ShardHash() {}

    static long hash(String text) {
        return XxHash64.hash(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the node's score for the shard, evenly distributed over [0, 1]. */
    static double score(String namespace, String shardId, String nodeId) {
        return unsigned(hash(namespace + "/" + shardId + "::" + nodeId)) / HASH_MAX;
    }

    /** Returns the hash as an unsigned number, rounded to the nearest double. */
    private static double unsigned(long hash) {
        if (hash >= 0) {
            return hash;
        }
        // Halves the number but keeps the lost bit as a sticky bit, so that the rounding is that of the full number.
        return (double) (hash >>> 1 | hash & 1) * 2;
    }
}
