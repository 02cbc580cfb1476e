package io.meshkit.domain.query;

import io.meshkit.domain.records.RecordKinds;
import io.meshkit.domain.records.ShardKind;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Rows;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ListPeersRequest;
import java.util.List;
import java.util.function.Function;

/** Which rows the initial state of a watch has to read. They may include records that do not match. */
sealed interface WatchRows {
    Function<StoreView, WatchRows> ALL = view -> new Records(new byte[0]);

    /** The records whose keys begin with the prefix; with an empty one, all of the watched kinds. */
    record Records(byte[] prefix) implements WatchRows {}

    /**
     * The records to which index rows lead. Each prefix is followed by the record's key without its tag.
     *
     * @param within what the records' keys begin with, at least their tag
     */
    record Indexed(List<byte[]> prefixes, byte[] within) implements WatchRows {}

    static Function<StoreView, WatchRows> named(String kind, String name) {
        return name.isEmpty()
                ? ALL
                : view -> new Records(
                        RecordKinds.ref(RecordKinds.ofName(kind), name).key());
    }

    static Function<StoreView, WatchRows> peers(ListPeersRequest request) {
        return view -> Rows.narrowest(view, PeerQueries.prefixes(view, request))
                .<WatchRows>map(prefix -> new Indexed(List.of(prefix), new byte[] {RowKeys.PEER}))
                .orElseGet(() -> ALL.apply(view));
    }

    /** @param held also those that the node holds; an empty namespace or node stands for any */
    static Function<StoreView, WatchRows> shards(String namespace, String nodeId, boolean held) {
        return view -> {
            byte[] within = namespace.isEmpty() ? new byte[] {RowKeys.SHARD} : ShardKind.namespacePrefix(namespace);
            if (nodeId.isEmpty()) {
                return new Records(within);
            }
            byte[] owned = ShardKind.byOwnerPrefix(nodeId);
            return new Indexed(held ? List.of(owned, ShardKind.byHolderPrefix(nodeId)) : List.of(owned), within);
        };
    }
}
