package io.meshkit.domain.replication;

import com.google.protobuf.ByteString;
import io.meshkit.domain.kernel.KindCatalog;
import io.meshkit.domain.query.HistoricalView;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.HashReplicatedRecordsRequest;
import io.meshkit.v1.HashReplicatedRecordsResponse;
import io.meshkit.v1.ListLostChangesRequest;
import io.meshkit.v1.ListLostChangesResponse;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionRow;
import java.security.MessageDigest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves two read RPCs of cross-region replication. ListLostChanges returns the changes that this region has but a
 * forced failover discarded, so that an operator can save them. HashReplicatedRecords hashes a key range of the
 * replicated records at a given position in the stream of replicated changes, so that two regions can be compared.
 */
public final class ReplicationQueries {
    /** The most rows hashed per call; a million at once would exceed any deadline and delay other calls. */
    private static final int HASHED_ROWS_MAX = 10_000;

    private static final int PAGE_BYTES = 1 << 20;

    private ReplicationQueries() {}

    public static List<QueryHandler<?>> all(KindCatalog kinds) {
        return List.of(
                new QueryHandler<>(ListLostChangesRequest.getDefaultInstance(), ReplicationQueries::listLostChanges),
                new QueryHandler<>(
                        HashReplicatedRecordsRequest.getDefaultInstance(),
                        (view, request, check) -> hash(kinds, view, request, check)));
    }

    private static QueryResult listLostChanges(StoreView view, ListLostChangesRequest request, Check check) {
        // This region's replication state. Its changes after the fence sequence number are the ones that were
        // discarded.
        RegionRow row = RegionStates.row(view);
        ListLostChangesResponse.Builder page =
                ListLostChangesResponse.newBuilder().setLostRecords(RegionStates.lostRecords(row));
        AuditEntry entry = page.getLostRecords() == 0
                ? null
                : RegionStates.firstChangeAfter(view, Math.max(row.getFenceSequence(), request.getAfterSequence()));
        long bytes = 0;
        while (entry != null && bytes < PAGE_BYTES) {
            page.addEntries(entry);
            bytes += entry.getSerializedSize();
            entry = RegionStates.firstChangeAfter(
                    view, entry.getOrigin().getAfter().getSequence());
        }
        return new QueryResult.Answered(page.build());
    }

    private static QueryResult hash(
            KindCatalog kinds, StoreView view, HashReplicatedRecordsRequest request, Check check) {
        check.that(
                request.getToKey().isEmpty()
                        || Keys.compare(
                                        request.getFromKey().toByteArray(),
                                        request.getToKey().toByteArray())
                                < 0,
                () -> Errors.invalid(
                        "toKey", "toKey must be greater than fromKey", "Use the nextKey values of earlier responses."));
        // Finds the first local revision after the requested position (0 if it is not retained), to hash the state just
        // before that revision.
        long resumeRevision = check.isClean() ? RegionStates.resumeRevision(view, request.getPosition()) : 0;
        if (resumeRevision > 0
                && HistoricalView.at(kinds, view, resumeRevision - 1)
                        instanceof HistoricalView.Result.View(StoreView pastView)) {
            return new QueryResult.Answered(hash(kinds, pastView, request));
        }
        RegionRow region = RegionStates.row(view);
        return new QueryResult.Refused(
                region.getRole() == RegionRole.REGION_ROLE_INVALIDATED
                        ? Errors.precondition(
                                "cannot compare the regions: " + region.getName()
                                        + " is invalidated, and does not follow the primary",
                                "To save its lost changes and follow again, run: omnirelay mesh replication rejoin "
                                        + region.getName())
                        : positionUnavailable(request));
    }

    private static HashReplicatedRecordsResponse hash(
            KindCatalog kinds, StoreView view, HashReplicatedRecordsRequest request) {
        byte[] from = request.getFromKey().toByteArray();
        byte[] to = pageEnd(
                view,
                from,
                request.getToKey().isEmpty() ? null : request.getToKey().toByteArray());
        HashReplicatedRecordsResponse.Builder response = HashReplicatedRecordsResponse.newBuilder()
                .setNextKey(to == null ? ByteString.EMPTY : ByteString.copyFrom(to));
        MessageDigest rangeDigest = Bytes.sha256();
        MessageDigest rowDigest = Bytes.sha256();
        try (ReplicatedRecordCursor cursor =
                new ReplicatedRecordCursor(kinds, view, RegionStates.row(view).getScope(), from, to)) {
            while (cursor.next()) {
                byte[] hash = rowDigest.digest(cursor.row());
                rangeDigest.update(hash);
                response.setRecords(response.getRecords() + 1);
                // The caller asked for each record's hash by name, to find the ones that differ.
                if (request.getNamed()) {
                    response.putNamed(cursor.name(), ByteString.copyFrom(hash));
                }
            }
        }
        return response.setHash(ByteString.copyFrom(rangeDigest.digest())).build();
    }

    /** Returns the end key of one page. Rows that are not replicated count too, because they must be scanned. */
    private static byte @Nullable [] pageEnd(StoreView view, byte[] from, byte @Nullable [] to) {
        try (Cursor cursor = view.scan(Tables.RECORDS, from, to)) {
            for (int rows = 0; cursor.next(); rows++) {
                if (rows == HASHED_ROWS_MAX) {
                    return cursor.key();
                }
            }
        }
        return to;
    }

    private static ErrorDetail positionUnavailable(HashReplicatedRecordsRequest request) {
        return Errors.precondition(
                "cannot compare the regions: this region has not received replicated change "
                        + request.getPosition().getSequence() + ", or no longer has its records as of that change",
                "Compare the regions again after they have caught up with each other.");
    }
}
