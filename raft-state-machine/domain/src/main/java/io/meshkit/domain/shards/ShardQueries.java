package io.meshkit.domain.shards;

import static io.meshkit.domain.shards.ShardKind.SHARD;

import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.query.Filters;
import io.meshkit.domain.query.Pagination;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.query.RecordList;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.domain.query.SortFields;
import io.meshkit.domain.query.Sorting;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyReader;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.GetShardRequest;
import io.meshkit.v1.GetShardResponse;
import io.meshkit.v1.ListShardHistoryRequest;
import io.meshkit.v1.ListShardHistoryResponse;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.ListShardsResponse;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Serves GetShard, ListShards and ListShardHistory, which returns a shard's changes of ownership. A list scans the most
 * selective index on owner, holder or label that its filter allows. The owner is the service instance to which a shard
 * is assigned, and the holder is the worker that has claimed it.
 */
public final class ShardQueries {
    private static final SortFields<Shard> SORT_FIELDS = SortFields.<Shard>withKey("namespace", "shardId")
            .text("namespace", Shard::getNamespace)
            .text("shardId", Shard::getShardId)
            .text("ownerNodeId", Shard::getOwnerNodeId)
            .text("leaderId", Shard::getLeaderId)
            .text("strategyId", Shard::getStrategyId)
            .number("status", Shard::getStatusValue)
            .floatingPoint("capacityHint", Shard::getCapacityHint)
            .number("ownerEpoch", Shard::getOwnerEpoch)
            .meta(Shard::getMeta);

    private ShardQueries() {}

    public static List<QueryHandler<?>> all() {
        return List.of(
                new QueryHandler<>(GetShardRequest.getDefaultInstance(), ShardQueries::get),
                QueryHandler.collecting(ListShardsRequest.getDefaultInstance(), ShardQueries::list),
                new QueryHandler<>(ListShardHistoryRequest.getDefaultInstance(), ShardQueries::history));
    }

    private static QueryResult get(StoreView view, GetShardRequest request, Check check) {
        check.id("namespace", request.getNamespace()).id("shardId", request.getShardId());
        return RecordLookup.respond(
                view,
                check,
                () -> SHARD.ref(request.getNamespace(), request.getShardId()),
                GetShardResponse.getDefaultInstance());
    }

    private static QueryResult list(StoreView view, ListShardsRequest request, Check check, ReadMemory memory) {
        Predicate<Shard> filter = filter(request, check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        Sorting<Shard> sorting = Sorting.parse(request.getOrderBy(), SORT_FIELDS, check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        // The key range already enforces the namespace and the owner, so a request with no other condition needs no
        // filter.
        return new RecordList<>(
                        SHARD,
                        range(view, request),
                        ShardQueries::refFromIndexKey,
                        Filters.isUnfiltered(request, "namespace", "owner_node_id") ? Filters.all() : filter,
                        sorting)
                .respond(view, request, request.getPage(), ListShardsResponse.newBuilder(), check, memory);
    }

    public static Predicate<Shard> filter(ListShardsRequest request, Check check) {
        check.optionalId("namespace", request.getNamespace())
                .optionalId("ownerNodeId", request.getOwnerNodeId())
                .optionalId("holderNodeId", request.getHolderNodeId());
        Filters.checkKnown("statuses", request.getStatusesList(), check);
        String search = Filters.parseSearch(request.getSearch(), check);
        LabelSelector selector = LabelSelector.parse("labelSelector", request.getLabelSelector(), check);
        return shard -> Filters.equal(request.getNamespace(), shard.getNamespace())
                && Filters.equal(request.getOwnerNodeId(), shard.getOwnerNodeId())
                && Filters.equal(request.getHolderNodeId(), shard.getHolder().getNodeId())
                && Filters.oneOf(request.getStatusesList(), shard.getStatus())
                && Filters.containsIgnoringCase(search, shard.getShardId())
                && selector.matches(shard.getMeta().getLabelsMap());
    }

    /** Returns the narrowest range that contains all requested shards; always sorted by namespace and shard id. */
    private static Range range(StoreView view, ListShardsRequest request) {
        String namespace = request.getNamespace();
        List<byte[]> prefixes = indexPrefixes(view, request).stream()
                .map(prefix -> withNamespace(prefix, namespace))
                .toList();
        return Pagination.narrowestIndex(view, request, prefixes)
                .orElseGet(() -> Range.prefix(Tables.RECORDS, withNamespace(new byte[] {RowKeys.SHARD}, namespace)));
    }

    /**
     * Returns the key prefixes of the indexes that can serve the valid request. In each index key, the namespace and
     * shard id follow the prefix.
     */
    public static List<byte[]> indexPrefixes(StoreView view, ListShardsRequest request) {
        List<byte[]> prefixes = new ArrayList<>();
        if (!request.getOwnerNodeId().isEmpty()) {
            prefixes.add(ShardKind.byOwnerPrefix(request.getOwnerNodeId()));
        } else if (!request.getHolderNodeId().isEmpty()) {
            prefixes.add(ShardKind.byHolderPrefix(request.getHolderNodeId()));
        }
        prefixes.addAll(ShardLabelIndex.prefixes(view, LabelSelector.parseValidated(request.getLabelSelector())));
        return prefixes;
    }

    /** Appends the namespace to a key prefix, unless the namespace is empty. */
    public static byte[] withNamespace(byte[] prefix, String namespace) {
        return namespace.isEmpty()
                ? prefix
                : Range.concat(prefix, ShardKind.namespacePrefix(namespace), RowKeys.TAG_BYTES);
    }

    /** Returns the shard to which a row under one of the {@link #indexPrefixes} refers. */
    private static RecordRef<Shard> refFromIndexKey(byte[] row) {
        // Skip the prefix: the tag, then two texts for a label or one for a node id. The namespace and shard id follow.
        KeyReader key = new KeyReader(row);
        if (key.tag() == RowKeys.SHARDS_BY_LABEL) {
            key.text();
        }
        key.text();
        return SHARD.ref(key.text(), key.text());
    }

    private static QueryResult history(StoreView view, ListShardHistoryRequest request, Check check) {
        check.id("namespace", request.getNamespace()).id("shardId", request.getShardId());
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        Range range =
                Range.prefix(Tables.HISTORY, ShardKind.historyPrefix(request.getNamespace(), request.getShardId()));
        Pagination pages = Pagination.of(view, request, request.getPage(), range, check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        if (isEmpty(view, range)) {
            return new QueryResult.Refused(
                    Errors.notFound("shard", request.getNamespace() + "/" + request.getShardId()));
        }
        Pagination.Page<ShardHistory> page =
                pages.read(view, (key, value) -> Bytes.parse(ShardHistory.parser(), value));
        return new QueryResult.Answered(ListShardHistoryResponse.newBuilder()
                .addAllHistory(page.items())
                .setNextCursor(page.nextCursor())
                .build());
    }

    private static boolean isEmpty(StoreView view, Range range) {
        try (Cursor cursor = range.scan(view)) {
            return !cursor.next();
        }
    }
}
