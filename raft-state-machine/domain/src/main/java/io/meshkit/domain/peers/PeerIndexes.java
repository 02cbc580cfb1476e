package io.meshkit.domain.peers;

import static io.meshkit.domain.peers.PeerKind.PEER;

import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyReader;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The secondary indexes of peers (registered service instances): by role, by label, and by the time they left, which is
 * used to remove old records. They exist from feature level 3 on (the replicated version number that an upgrade
 * raises), and are built when that level is reached. The index by cluster, in {@link PeerKind}, exists at every level.
 */
public final class PeerIndexes {
    private PeerIndexes() {}

    /** Returns the peer's keys in these three indexes. */
    static List<byte[]> keys(Peer peer) {
        List<byte[]> keys = new ArrayList<>();
        if (!peer.getRole().isEmpty()) {
            keys.add(byRole(peer.getRole()).text(peer.getId()).toBytes());
        }
        new TreeMap<>(peer.getMeta().getLabelsMap())
                .forEach((key, value) ->
                        keys.add(byLabel(key, value).text(peer.getId()).toBytes()));
        if (hasDeparted(peer)) {
            keys.add(departedAt(Times.unixMs(peer.getMeta().getUpdatedAt()))
                    .text(peer.getId())
                    .toBytes());
        }
        return keys;
    }

    /** Passes the index keys of all stored peers to {@code put}, if this upgrade introduces the indexes. */
    public static void backfill(StoreView view, int oldLevel, int newLevel, Consumer<byte[]> put) {
        if (oldLevel >= FeatureLevel.PEER_INDEXES || newLevel < FeatureLevel.PEER_INDEXES) {
            return;
        }
        List<byte[]> keys = new ArrayList<>();
        PEER.forEach(view, peer -> keys.addAll(keys(peer)));
        keys.forEach(put);
    }

    /**
     * Returns one index key prefix for each condition that an index covers. A scan of any one prefix finds all matching
     * peers, and perhaps others. The peer's id follows the prefix. An empty cluster or role is no condition.
     */
    public static List<byte[]> prefixes(StoreView view, String clusterId, String role, LabelSelector selector) {
        List<byte[]> prefixes = new ArrayList<>();
        if (FeatureLevel.of(StateRows.read(view)) >= FeatureLevel.PEER_INDEXES) {
            if (!role.isEmpty()) {
                prefixes.add(byRole(role).toBytes());
            }
            selector.requiredLabels()
                    .forEach((key, value) -> prefixes.add(byLabel(key, value).toBytes()));
        }
        if (!clusterId.isEmpty()) {
            prefixes.add(PeerKind.byClusterPrefix(clusterId));
        }
        return prefixes;
    }

    /** Returns true if any peer has the role. Requires feature level 3. */
    public static boolean hasRole(StoreView view, String role) {
        byte[] prefix = byRole(role).toBytes();
        try (Cursor cursor = view.scan(Tables.INDEX, prefix, Keys.prefixEnd(prefix))) {
            return cursor.next();
        }
    }

    /** Passes the id and the role of each peer that has one, without reading the records. Requires feature level 3. */
    public static void forEachRole(StoreView view, BiConsumer<String, String> consumer) {
        byte[] prefix = new KeyWriter().tag(RowKeys.PEERS_BY_ROLE).toBytes();
        try (Cursor cursor = view.scan(Tables.INDEX, prefix, Keys.prefixEnd(prefix))) {
            while (cursor.next()) {
                KeyReader key = new KeyReader(cursor.key());
                key.tag();
                String role = key.text();
                consumer.accept(key.text(), role);
            }
        }
    }

    /** Returns the peer id in an index key that starts with one of the {@link #prefixes}. */
    public static String idOf(byte[] key) {
        // The key is a tag, the indexed value (two texts for a label, otherwise one), and the peer id.
        KeyReader reader = new KeyReader(key);
        if (reader.tag() == RowKeys.PEERS_BY_LABEL) {
            reader.text();
        }
        reader.text();
        return reader.text();
    }

    /** Returns true if the peer has left and its record may be removed: it is not cordoned or quarantined. */
    public static boolean hasDeparted(Peer peer) {
        return peer.getStatus() == PeerStatus.PEER_STATUS_LEFT
                && !peer.getQuarantined()
                && peer.getAdminState() != PeerAdminState.PEER_ADMIN_STATE_CORDONED;
    }

    /**
     * Returns the start of the index keys of peers that {@link #hasDeparted departed} at that time; the peer's id
     * follows.
     */
    public static KeyWriter departedAt(long unixMs) {
        return new KeyWriter().tag(RowKeys.PEERS_BY_DEPARTURE).number(unixMs);
    }

    private static KeyWriter byRole(String role) {
        return new KeyWriter().tag(RowKeys.PEERS_BY_ROLE).text(role);
    }

    private static KeyWriter byLabel(String key, String value) {
        return new KeyWriter().tag(RowKeys.PEERS_BY_LABEL).text(key).text(value);
    }
}
