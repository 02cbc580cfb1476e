package io.meshkit.client.internal.shards;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.meshkit.v1.ClaimShardsRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReleaseShardsRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardClaim;
import io.meshkit.v1.ShardClaimOutcome;
import io.meshkit.v1.ShardClaimsResponse;
import io.meshkit.v1.ShardHolder;
import io.meshkit.v1.WatchBatch;
import io.meshkit.v1.WatchChange;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchEventType;
import io.meshkit.v1.WatchResponse;
import java.util.List;

/**
 * Loads the message classes of a hand-over before the worker registers. In a new JVM that takes several hundred
 * milliseconds, during which its first shards would have no worker.
 */
final class HandOverMessages {
    private HandOverMessages() {}

    static void load() {
        WatchEvent.Builder event = WatchEvent.newBuilder()
                .setType(WatchEventType.WATCH_EVENT_TYPE_PUT)
                .setRecord(
                        RegistryRecord.newBuilder().setShard(Shard.newBuilder().setHolder(ShardHolder.newBuilder())));
        WatchResponse.Builder change =
                WatchResponse.newBuilder().setChange(WatchChange.newBuilder().addEvents(event));
        List<Message> examples = List.of(
                WatchResponse.newBuilder()
                        .setEarlier(WatchBatch.newBuilder().addMessages(change))
                        .build(),
                ClaimShardsRequest.newBuilder()
                        .addShards(ShardClaim.newBuilder())
                        .build(),
                ReleaseShardsRequest.newBuilder()
                        .addShards(ShardClaim.newBuilder())
                        .build(),
                ShardClaimsResponse.newBuilder()
                        .addOutcomes(ShardClaimOutcome.newBuilder().setKind(ShardClaimOutcome.Kind.HELD))
                        .build());
        for (Message example : examples) {
            try {
                // Calls also use protobuf's reflection, which is set up on first use.
                var unused = example.getParserForType()
                        .parseFrom(example.toByteString())
                        .getAllFields();
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("cannot parse a message that was just encoded", e);
            }
        }
    }
}
