package io.meshkit.domain.watch;

import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.peers.PeerQueries;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.domain.shards.ShardQueries;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListShardsRequest;
import java.util.List;
import java.util.function.Function;

/**
 * Describes the rows that a new watch scans for the existing records that it sends first: a range of records, or ranges
 * of an index. The rows may include records that do not match, so the watch's filter must still be applied.
 */
sealed interface WatchRows {
    /** Selects all records. Each factory returns a function, because the best index depends on the stored data. */
    Function<StoreView, WatchRows> ALL = view -> new Records(new byte[0]);

    /** The records whose keys begin with the prefix; if it is empty, all records of the watched kinds. */
    record Records(byte[] prefix) implements WatchRows {}

    /**
     * The records that index rows refer to.
     *
     * @param prefixes index key prefixes; in an index key, the record's key without its kind tag follows the prefix
     * @param recordPrefix the prefix of the records' keys, at least their kind tag
     */
    record Indexed(List<byte[]> prefixes, byte[] recordPrefix) implements WatchRows {}

    static Function<StoreView, WatchRows> named(String kind, String name) {
        return name.isEmpty()
                ? ALL
                : view -> new Records(RecordKinds.ofName(kind).ref(name).key());
    }

    static Function<StoreView, WatchRows> peers(ListPeersRequest request) {
        // Of the index ranges that the request's filters allow, use the one with the fewest rows.
        return view -> IndexScans.narrowest(view, PeerQueries.prefixes(view, request))
                .<WatchRows>map(prefix -> new Indexed(List.of(prefix), new byte[] {RowKeys.PEER}))
                .orElseGet(() -> ALL.apply(view));
    }

    /** Selects the rows for a shard watch. {@code includeHeld} adds shards that the node holds but does not own. */
    static Function<StoreView, WatchRows> shards(ListShardsRequest request, boolean includeHeld) {
        return view -> {
            byte[] recordPrefix = ShardQueries.withNamespace(new byte[] {RowKeys.SHARD}, request.getNamespace());
            String node = request.getOwnerNodeId();
            if (includeHeld && !node.isEmpty()) {
                return new Indexed(
                        List.of(ShardKind.byOwnerPrefix(node), ShardKind.byHolderPrefix(node)), recordPrefix);
            }
            return IndexScans.narrowest(view, ShardQueries.indexPrefixes(view, request))
                    .<WatchRows>map(prefix -> new Indexed(List.of(prefix), recordPrefix))
                    .orElse(new Records(recordPrefix));
        };
    }
}
