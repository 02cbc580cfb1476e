package io.meshkit.domain.failover;

import static io.meshkit.domain.peers.PeerKind.PEER;

import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Peer;
import java.util.Objects;
import java.util.function.Predicate;

/** Whether a cluster has at least one healthy peer. */
enum ClusterHealth {
    HEALTHY,
    UNHEALTHY,
    /** The search reached its limit before it found a healthy peer. */
    UNKNOWN;

    /** Reads the cluster's peers until one is healthy, or until more than {@code bytesMax} have been read. */
    static ClusterHealth of(StoreView view, String clusterId, Predicate<Peer> isHealthy, long bytesMax) {
        byte[] prefix = PeerKind.byClusterPrefix(clusterId);
        long bytes = 0;
        try (Cursor cursor = view.scan(Tables.INDEX, prefix, Keys.prefixEnd(prefix))) {
            while (cursor.next()) {
                if (bytes > bytesMax) {
                    return UNKNOWN;
                }
                Peer peer = Objects.requireNonNull(PEER.get(view, PEER.ref(IndexScans.name(cursor.key(), prefix))));
                if (isHealthy.test(peer)) {
                    return HEALTHY;
                }
                bytes += Budget.ROW_BYTES + peer.getSerializedSize();
            }
        }
        return UNHEALTHY;
    }
}
