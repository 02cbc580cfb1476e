package io.meshkit.domain.shards;

import io.meshkit.api.XxHash64;
import io.meshkit.v1.Shard;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Computes the {@code checksum} field of a shard record. The algorithm is that of the .NET system that this registry
 * replaces, because that system's clients compare checksums.
 *
 * <p>XXH64, seed 0, over the UTF-8 of
 * {@code namespace|shardId|strategyId|ownerNodeId|leaderId|capacityHint|status|changeTicket}; upper-case hex, most
 * significant digit first.
 */
public final class ShardChecksum {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private ShardChecksum() {}

    /** Returns the checksum. The shard's metadata must be up to date, because it holds the change ticket. */
    public static String of(Shard shard) {
        return HEX.toHexDigits(XxHash64.hash(checksumInput(shard).getBytes(StandardCharsets.UTF_8)));
    }

    static String checksumInput(Shard shard) {
        return String.join(
                "|",
                shard.getNamespace(),
                shard.getShardId(),
                shard.getStrategyId(),
                shard.getOwnerNodeId(),
                shard.getLeaderId(),
                InvariantDouble.format(shard.getCapacityHint()),
                Integer.toString(shard.getStatusValue()),
                shard.getMeta().getChangeTicket());
    }
}
