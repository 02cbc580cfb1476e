package io.meshkit.domain.query;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.KindCatalog;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.JournalRows;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.StateRow;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs the state at an earlier revision. It starts from the newest state and undoes later changes in an
 * in-memory overlay, using the previous version of each record from the journal (the change history).
 *
 * <p>This lets any node continue a paged list at the revision of its first page, even after a restart, with no snapshot
 * held between pages (docs/adr/state-machine.md). Records, indexes, the journal and the per-shard change histories are
 * rolled back. The only global metadata that is rolled back is the revision number.
 */
public final class HistoricalView {
    /** The most revisions that are undone; an older revision counts as compacted. */
    public static final int REVISIONS_MAX = 20_000;
    /** The most journal bytes that are read to undo changes; beyond that, the revision counts as compacted. */
    public static final int BYTES_MAX = 16 << 20;

    private HistoricalView() {}

    /** The view at the requested revision, or the reason why it is unavailable. */
    public sealed interface Result {
        record View(StoreView view) implements Result {}

        /** The revision is too old, or a backup is being restored. */
        record Gone(ErrorDetail error) implements Result {}

        /** This node has not applied the requested revision yet. */
        record Ahead(long revision) implements Result {}
    }

    /** Returns the state at the revision, or the reason why it is unavailable. */
    public static Result at(KindCatalog kinds, StoreView view, long revision) {
        return at(kinds, view, revision, REVISIONS_MAX, BYTES_MAX);
    }

    static Result at(KindCatalog kinds, StoreView view, long revision, int revisionsMax, long bytesMax) {
        StateRow state = StateRows.read(view);
        Result shortcutResult = withoutUndoing(view, state, revision, revisionsMax);
        if (shortcutResult != null) {
            return shortcutResult;
        }
        Overlay pastView = new Overlay(view);
        long bytes = 0;
        try (Cursor cursor = view.scanDescending(Tables.JOURNAL, RowKeys.journal(revision + 1), null)) {
            while (cursor.next()) {
                byte[] row = JournalRows.unpack(cursor.value());
                bytes += row.length;
                if (bytes > bytesMax) {
                    return new Result.Gone(revisionCompacted(state, revision));
                }
                undo(pastView, kinds, EncodedDocuments.readAuditEntry(row), FeatureLevel.of(state));
            }
        }
        StateRows.putRevision(pastView, state, revision);
        return new Result.View(pastView);
    }

    /**
     * Like {@link #at}, but undoes only the revisions that matter to the caller's filter, so the cost does not depend
     * on changes to other records. The view is correct for the records that match the filter. Any other record may
     * appear in a newer version, which does not match the filter either. Only records and their indexes may be read
     * from the view.
     *
     * @param isRelevantRevision tests a revision; must be true if it changed a record that matches the filter before or
     *     after the change
     */
    public static Result selectionAt(
            KindCatalog kinds, StoreView view, long revision, LongPredicate isRelevantRevision) {
        StateRow state = StateRows.read(view);
        Result shortcutResult = withoutUndoing(view, state, revision, REVISIONS_MAX);
        if (shortcutResult != null) {
            return shortcutResult;
        }
        Overlay pastView = new Overlay(view);
        long bytes = 0;
        for (long revisionToUndo = state.getRevision(); revisionToUndo > revision; revisionToUndo--) {
            AuditEntry entry = isRelevantRevision.test(revisionToUndo) ? Journal.get(view, revisionToUndo) : null;
            if (entry == null) {
                continue;
            }
            bytes += entry.getSerializedSize();
            if (bytes > BYTES_MAX) {
                return new Result.Gone(revisionCompacted(state, revision));
            }
            for (RecordChange change : entry.getChangesList().reversed()) {
                restore(pastView, kinds.ofName(change.getKind()), change, FeatureLevel.of(state));
            }
        }
        return new Result.View(pastView);
    }

    /** Returns a view in which only the revision number is rolled back, for reading the journal and shard histories. */
    static Result journalAt(StoreView view, long revision) {
        StateRow state = StateRows.read(view);
        Result shortcutResult = withoutUndoing(view, state, revision, Integer.MAX_VALUE);
        return shortcutResult == null
                ? new Result.View(StateRows.withStateRow(
                        view, state.toBuilder().setRevision(revision).build()))
                : shortcutResult;
    }

    /** Returns the result if the revision is the newest one or is unavailable, or null if changes must be undone. */
    private static @Nullable Result withoutUndoing(StoreView view, StateRow state, long revision, int revisionsMax) {
        ErrorDetail restoreError = StateRows.checkNotRestoring(state);
        if (restoreError != null) {
            return new Result.Gone(restoreError);
        }
        long newestRevision = state.getRevision();
        if (revision > newestRevision) {
            return new Result.Ahead(revision);
        }
        if (revision == newestRevision) {
            return new Result.View(view);
        }
        if (revision + 1 < StateRows.oldestWatchableRevision(state) || newestRevision - revision > revisionsMax) {
            return new Result.Gone(revisionCompacted(state, revision));
        }
        return null;
    }

    private static void undo(Overlay pastView, KindCatalog kinds, AuditEntry entry, int featureLevel) {
        pastView.delete(Tables.JOURNAL, RowKeys.journal(entry.getRevision()));
        for (byte[] key : RowKeys.auditIndex(entry)) {
            pastView.delete(Tables.INDEX, key);
        }
        for (RecordChange change : entry.getChangesList().reversed()) {
            undo(pastView, kinds.ofName(change.getKind()), change, entry.getRevision(), featureLevel);
        }
    }

    private static <T extends Message> void undo(
            Overlay pastView, RecordKind<T> kind, RecordChange change, long revision, int featureLevel) {
        if (change.hasAfter()) {
            T after = unwrap(change.getAfter());
            remove(pastView, kind, after, featureLevel);
            kind.undoHistory(pastView, after, revision);
        }
        if (change.hasBefore()) {
            T before = unwrap(change.getBefore());
            put(pastView, kind, before, featureLevel);
            kind.undoHistory(pastView, before, revision);
        }
    }

    /** Resets a record to its state before the change, even if later changes to it were skipped. */
    private static <T extends Message> void restore(
            Overlay pastView, RecordKind<T> kind, RecordChange change, int featureLevel) {
        T changedRecord = unwrap(change.hasBefore() ? change.getBefore() : change.getAfter());
        byte[] storedRow =
                pastView.get(Tables.RECORDS, kind.refOf(changedRecord).key());
        if (storedRow != null) {
            remove(pastView, kind, kind.read(storedRow), featureLevel);
        }
        if (change.hasBefore()) {
            put(pastView, kind, changedRecord, featureLevel);
        }
    }

    private static <T extends Message> void remove(Overlay pastView, RecordKind<T> kind, T record, int featureLevel) {
        kind.indexKeys(record, featureLevel).forEach(key -> pastView.delete(Tables.INDEX, key));
        pastView.delete(Tables.RECORDS, kind.refOf(record).key());
    }

    private static <T extends Message> void put(Overlay pastView, RecordKind<T> kind, T record, int featureLevel) {
        kind.indexKeys(record, featureLevel).forEach(key -> pastView.put(Tables.INDEX, key, Bytes.NONE));
        pastView.put(Tables.RECORDS, kind.refOf(record).key(), Bytes.of(record));
    }

    @SuppressWarnings("unchecked") // The kind determines the type of its message.
    private static <T extends Message> T unwrap(RegistryRecord record) {
        return (T) KindCatalog.unwrap(record);
    }

    private static ErrorDetail revisionCompacted(StateRow state, long revision) {
        return RegistryException.detail(
                        ErrorCode.COMPACTED,
                        "the state at revision " + revision
                                + " is no longer available, because too much has changed since",
                        "Restart the list without a cursor and with larger pages, or read the initial state of a watch"
                                + " instead.")
                .setCurrentRevision(state.getRevision())
                .setLowWatermarkRevision(StateRows.oldestWatchableRevision(state))
                .build();
    }
}
