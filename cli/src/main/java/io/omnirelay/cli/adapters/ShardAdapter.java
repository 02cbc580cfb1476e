package io.omnirelay.cli.adapters;

import com.google.protobuf.Message;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.v1.DeleteShardRequest;
import io.meshkit.v1.GetShardRequest;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.UpsertShardRequest;
import java.util.List;
import java.util.Set;

/**
 * Imports shards (units of work assigned to service instances) for {@code mesh import} and {@code mesh apply}. In a
 * namespace where the registry assigns owners automatically, an existing shard keeps its owner and leader, whatever the
 * file says.
 */
final class ShardAdapter extends RecordAdapter {
    ShardAdapter() {
        super(
                ShardKind.SHARD,
                "shards",
                "shard",
                UpsertShardRequest.getDefaultInstance(),
                GetShardRequest.getDefaultInstance(),
                ListShardsRequest.getDefaultInstance(),
                DeleteShardRequest.getDefaultInstance());
    }

    /** Returns the peers (service instances) that the shard names as its owner and its leader. */
    @Override
    public List<Reference> references(Message record) {
        Shard shard = (Shard) record;
        return Reference.forNames(PeerKind.PEER, List.of(shard.getOwnerNodeId(), shard.getLeaderId()));
    }

    /** Fills in the fields that the file omits, as the registry would, for comparison with the stored shard. */
    @Override
    public Message normalized(Message record, Message stored, Set<String> autoBalancedNamespaces) {
        Shard.Builder shard = ((Shard) record).toBuilder();
        Shard existing = (Shard) stored;
        if (autoBalancedNamespaces.contains(shard.getNamespace())) {
            shard.setOwnerNodeId(existing.getOwnerNodeId()).setLeaderId(existing.getLeaderId());
        }
        ShardKind.fillDefaults(shard, existing);
        return shard.build();
    }
}
