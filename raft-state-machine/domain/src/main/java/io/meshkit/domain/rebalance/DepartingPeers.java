package io.meshkit.domain.rebalance;

import static io.meshkit.domain.peers.PeerKind.PEER;

import io.meshkit.domain.peers.PeerShardCheck;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import java.util.TreeSet;

/**
 * Finds the peers (service instances) whose shards must be reassigned: those that have left, and those that are being
 * drained with {@code hands_over} set, which asks the registry to move their shards. The Raft leader's rebalancer uses
 * it to find work, and to tell when a drain is complete.
 */
public final class DepartingPeers {
    private DepartingPeers() {}

    /** Returns the ids of all such peers. Scans every peer. */
    public static TreeSet<String> all(StoreView view) {
        TreeSet<String> ids = new TreeSet<>();
        PEER.forEach(view, peer -> {
            if (peer.getHandsOver() || peer.getStatus() == PeerStatus.PEER_STATUS_LEFT) {
                ids.add(peer.getId());
            }
        });
        return ids;
    }

    /** Returns true if the peer is draining and the registry is to move its shards. */
    public static boolean isHandingOver(StoreView view, String id) {
        Peer peer = PEER.get(view, PEER.ref(id));
        return peer != null && peer.getHandsOver();
    }

    /**
     * Returns true if no shard refers to the peer as its owner (assigned), leader or holder (currently working on it).
     */
    public static boolean hasNoShards(StoreView view, String id) {
        return PeerShardCheck.checkNoShards(view, id) == null;
    }
}
