package io.meshkit.domain.peers;

import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a peer (a service instance) is not responsible for any shard: as its assigned owner, as its designated
 * leader, or as the worker that currently holds it. A peer can finish draining or be deregistered only then.
 */
public final class PeerShardCheck {
    private PeerShardCheck() {}

    /** Returns an error if the peer still owns, leads or holds shards, otherwise null. */
    public static @Nullable ErrorDetail checkNoShards(StoreView view, String peer) {
        int ownedCount = IndexScans.count(view, RowKeys.referencesPrefix(RowKeys.SHARDS_BY_OWNER, peer));
        int ledCount = IndexScans.count(view, RowKeys.referencesPrefix(RowKeys.SHARDS_BY_LEADER, peer));
        int heldCount = IndexScans.count(view, RowKeys.referencesPrefix(RowKeys.SHARDS_BY_HOLDER, peer));
        if (ownedCount == 0 && ledCount == 0 && heldCount == 0) {
            return null;
        }
        return ownedCount == 0 && ledCount == 0
                ? Errors.precondition(
                        "peer " + peer + " still holds " + IndexScans.formatCount(heldCount, "shard"),
                        "Wait until its worker has released them, or its lease has expired.")
                : ownsShards(peer, ownedCount, ledCount);
    }

    private static ErrorDetail ownsShards(String peer, int ownedCount, int ledCount) {
        return Errors.precondition(
                "peer " + peer + " still owns " + IndexScans.formatCount(ownedCount, "shard") + " and is the leader of "
                        + IndexScans.formatCount(ledCount, "shard"),
                "Give those shards another owner or leader first, with: omnirelay mesh shards assign NAMESPACE SHARD"
                        + " --owner PEER --leader PEER");
    }
}
