package io.meshkit.domain.upkeep;

import static io.meshkit.domain.peers.PeerKind.PEER;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.FencingFloor;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.peers.PeerIndexes;
import io.meshkit.domain.peers.PeerShardCheck;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyReader;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.RemoveLeftPeersRequest;
import io.meshkit.v1.StateRow;
import java.util.Optional;

/**
 * Garbage-collects the records of peers (service instances) that left long ago, so that a fleet whose ids keep changing
 * does not fill the registry. The Raft leader calls {@link #nextRemoval} to find such peers, and proposes the returned
 * command. A peer is kept while it is cordoned or quarantined, or still has shards.
 */
public final class LeftPeers {
    private static final int PER_COMMAND_MAX = 16;

    private LeftPeers() {}

    /** Returns true if the quorum was created by a version that removes such peers. Older quorums must opt in. */
    public static boolean areRemovedByDefault(StoreView view) {
        return StateRows.read(view).getFirstFeatureLevel() >= FeatureLevel.PEER_INDEXES;
    }

    /**
     * Returns a command that removes some peers that left before the given time, if there are any. After a restore, a
     * recovery or a forced failover, the retention period starts again, because the peers may be about to return.
     */
    public static Optional<RemoveLeftPeersRequest> nextRemoval(StoreView view, long leftBeforeMs) {
        StateRow state = StateRows.read(view);
        // raisedAtMs is the time of the last restore, recovery or forced failover.
        if (leftBeforeMs <= FencingFloor.raisedAtMs(state) || state.hasRestore()) {
            return Optional.empty();
        }
        RemoveLeftPeersRequest.Builder request =
                RemoveLeftPeersRequest.newBuilder().setLeftBeforeMs(leftBeforeMs);
        byte[] from = PeerIndexes.departedAt(0).toBytes();
        try (Cursor cursor = view.scan(
                Tables.INDEX, from, PeerIndexes.departedAt(leftBeforeMs).toBytes())) {
            while (request.getIdsCount() < PER_COMMAND_MAX && cursor.next()) {
                KeyReader key = new KeyReader(cursor.key());
                // Skip the index's tag and the time of departure; the peer's id follows.
                key.tag();
                key.number();
                String id = key.text();
                if (isRemovable(view, state.getRegion(), id)) {
                    request.addIds(id);
                }
            }
        }
        return request.getIdsCount() == 0 ? Optional.empty() : Optional.of(request.build());
    }

    static void check(RemoveLeftPeersRequest request, Check check) {
        check.atMost(PER_COMMAND_MAX, request.getIdsCount(), "ids", "elements");
        request.getIdsList().forEach(id -> check.id("ids", id));
    }

    /** Removes the listed peers that still qualify, without checking permissions or action policies. */
    static void remove(CommandContext context, RemoveLeftPeersRequest request) {
        for (String id : request.getIdsList()) {
            Peer peer = PEER.get(context.view(), PEER.ref(id));
            if (peer != null
                    && PeerIndexes.hasDeparted(peer)
                    && Times.unixMs(peer.getMeta().getUpdatedAt()) < request.getLeftBeforeMs()
                    && isRemovable(context.view(), context.region().row(), id)) {
                context.runUnchecked(() -> context.remove(PEER.ref(id), peer));
            }
        }
    }

    /** Returns true if this region may change the peer's record, and the peer has no shards. */
    private static boolean isRemovable(StoreView view, RegionRow region, String id) {
        return RegionStates.mayChangePeer(region, id) && PeerShardCheck.checkNoShards(view, id) == null;
    }
}
