package io.meshkit.domain.shards;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.query.Pagination;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.JournalFilter;
import io.meshkit.domain.rows.JournalSummaries.Field;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.DiffShardsRequest;
import io.meshkit.v1.DiffShardsResponse;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardDiff;
import io.meshkit.v1.ShardHistory;
import io.meshkit.v1.StateRow;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Serves DiffShards, which lists every change to the matching shards between two revisions, with the shard before and
 * after each. The changes are read from the journal (the change history). In this RPC, "version" and "position" both
 * mean a registry revision; the range excludes {@code fromVersion} and includes {@code toVersion}.
 */
public final class ShardDiffs {
    private ShardDiffs() {}

    public static List<QueryHandler<?>> all() {
        return List.of(QueryHandler.ofJournal(DiffShardsRequest.getDefaultInstance(), ShardDiffs::diff));
    }

    /** The page size counts revisions: all changes of a revision are on the same page. */
    private static QueryResult diff(StoreView view, DiffShardsRequest request, Check check, ReadMemory memory) {
        StateRow state = StateRows.read(view);
        long from = request.getFromVersion();
        long to = request.getToVersion() == 0 ? state.getRevision() : request.getToVersion();
        check.that(from >= 0, () -> Errors.negative("fromVersion", from))
                .that(to >= 0, () -> Errors.negative("toVersion", to))
                .that(
                        to <= state.getRevision(),
                        () -> Errors.invalid(
                                "toVersion",
                                "toVersion " + to + " is newer than the registry's revision " + state.getRevision(),
                                "Specify an existing revision, or 0 for the newest."))
                .that(from <= to, () -> Errors.reversedRevisions("fromVersion", from, to));
        Predicate<Shard> filter = ShardQueries.filter(filterOf(request), check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        long oldestRevision = StateRows.oldestWatchableRevision(state);
        if (from > 0 && from + 1 < oldestRevision) {
            return new QueryResult.Refused(RegistryException.detail(
                            ErrorCode.COMPACTED,
                            "some changes after revision " + from + " have been compacted",
                            "List the shards, and request the changes since that list's revision.")
                    .setCurrentRevision(state.getRevision())
                    .setLowWatermarkRevision(oldestRevision)
                    .build());
        }
        // The journal rows of the revisions (from, to], in ascending order.
        Range range = new Range(Tables.JOURNAL, RowKeys.journal(from + 1), RowKeys.journal(to + 1), false);
        Pagination pages = Pagination.of(view, request, request.getPage(), range, check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        JournalFilter blocks = new JournalFilter(view)
                .require(Field.KIND, ShardKind.SHARD.name())
                .require(Field.NAMESPACE, request.getNamespace());
        Pagination.Page<DiffShardsResponse> page = pages.readJournal(
                view,
                part -> part.scan(blocks),
                entry -> diffsInEntry(view, filter, entry),
                Message::getSerializedSize);
        DiffShardsResponse.Builder response = DiffShardsResponse.newBuilder().setNextCursor(page.nextCursor());
        page.items().forEach(item -> response.addAllDiffs(item.getDiffsList()));
        return new QueryResult.Answered(
                response.setLastPosition(page.nextCursor().isEmpty() ? to : pages.lastRevision())
                        .build());
    }

    private static ListShardsRequest filterOf(DiffShardsRequest request) {
        return ListShardsRequest.newBuilder()
                .setNamespace(request.getNamespace())
                .setOwnerNodeId(request.getOwnerNodeId())
                .addAllStatuses(request.getStatusesList())
                .setSearch(request.getSearch())
                .setLabelSelector(request.getLabelSelector())
                .build();
    }

    private static @Nullable DiffShardsResponse diffsInEntry(
            StoreView view, Predicate<Shard> filter, AuditEntry entry) {
        DiffShardsResponse.Builder diffs = DiffShardsResponse.newBuilder();
        for (RecordChange change : entry.getChangesList()) {
            boolean matchedBefore = change.getBefore().hasShard()
                    && filter.test(change.getBefore().getShard());
            boolean matchesAfter = change.getAfter().hasShard()
                    && filter.test(change.getAfter().getShard());
            if (matchedBefore || matchesAfter) {
                diffs.addDiffs(diff(view, entry.getRevision(), change));
            }
        }
        return diffs.getDiffsCount() == 0 ? null : diffs.build();
    }

    private static ShardDiff diff(StoreView view, long revision, RecordChange change) {
        ShardDiff.Builder diff = ShardDiff.newBuilder().setPosition(revision);
        if (change.hasBefore()) {
            diff.setPrevious(change.getBefore().getShard());
        }
        if (change.hasAfter()) {
            diff.setCurrent(change.getAfter().getShard());
        }
        Shard shard = change.hasAfter()
                ? change.getAfter().getShard()
                : change.getBefore().getShard();
        // Add who made the change and why, if the shard's history has a row for this revision.
        byte[] prefix = ShardKind.historyPrefix(shard.getNamespace(), shard.getShardId());
        byte[] row = view.get(Tables.HISTORY, RowKeys.withRevision(prefix, revision));
        if (row != null) {
            diff.setHistory(Bytes.parse(ShardHistory.parser(), row));
        }
        return diff.build();
    }
}
