package io.meshkit.domain.replication;

import io.meshkit.domain.kernel.KindCatalog;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.CopiedRecord;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * Computes the changes of a backfill, in which a follower region copies all replicated records from a source region
 * instead of replaying the source's changes. It merge-joins the source's records with the local ones, both sorted by
 * key, and returns the differences in batches ("parts") of bounded size. Memory use is constant. Not thread-safe.
 */
public final class BackfillDiff {
    private static final int PART_RECORDS = 1_000;
    private static final int PART_BYTES = 256 << 10;
    /** Sorts after every record key, and marks the end of the source. */
    private static final byte[] END = {(byte) 0xFF};

    private final KindCatalog kinds;
    private final ReplicationScope scope;
    private final Iterator<RegistryRecord> source;
    private RegistryRecord sourceRecord = RegistryRecord.getDefaultInstance();
    private byte[] sourceKey = END;
    private byte[] resumeKey = Keys.EMPTY;

    public BackfillDiff(KindCatalog kinds, ReplicationScope scope, Iterator<RegistryRecord> source) {
        this.kinds = kinds;
        this.scope = scope;
        this.source = source;
        advance();
    }

    /** Returns the next part, or an empty list at the end. It may be called before earlier parts have been applied. */
    public List<CopiedRecord> next(StoreView view) {
        List<CopiedRecord> part = new ArrayList<>();
        // Scans the local replicated records from resumeKey, without an upper bound.
        try (ReplicatedRecordCursor localCursor = new ReplicatedRecordCursor(kinds, view, scope, resumeKey, null)) {
            boolean hasLocalRecord = localCursor.next();
            long bytes = 0;
            while ((hasLocalRecord || !Arrays.equals(sourceKey, END))
                    && part.size() < PART_RECORDS
                    && bytes < PART_BYTES) {
                // Negative: only this region has the record, so delete it. Positive: only the source has it.
                int order = hasLocalRecord ? Keys.compare(localCursor.key(), sourceKey) : 1;
                byte[] localRow = order <= 0 ? localCursor.row() : Bytes.NONE;
                if (order != 0 || !Arrays.equals(localRow, Bytes.of(KindCatalog.unwrap(sourceRecord)))) {
                    part.add(CopiedRecord.newBuilder()
                            .setRecord(order < 0 ? localCursor.record() : sourceRecord)
                            .setDeleted(order < 0)
                            .build());
                    bytes += localRow.length + part.getLast().getSerializedSize();
                }
                resumeKey = Keys.after(order < 0 ? localCursor.key() : sourceKey);
                if (order <= 0) {
                    hasLocalRecord = localCursor.next();
                }
                if (order >= 0) {
                    advance();
                }
            }
        }
        return part;
    }

    private void advance() {
        sourceKey = END;
        if (source.hasNext()) {
            sourceRecord = source.next();
            sourceKey = kinds.refOf(sourceRecord).key();
        }
    }
}
