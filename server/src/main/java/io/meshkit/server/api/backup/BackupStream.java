package io.meshkit.server.api.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Queries;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.config.PurgedHashes;
import io.meshkit.domain.query.HistoricalView;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.JournalRows;
import io.meshkit.domain.rows.RecordDigest;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.server.api.Reads;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.DownloadSink;
import io.meshkit.server.security.admission.Permit;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.ListCredentialHashesRequest;
import io.meshkit.v1.ListCredentialHashesResponse;
import io.meshkit.v1.ListPurgedContentRequest;
import io.meshkit.v1.ListPurgedContentResponse;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.RevisionRange;
import io.meshkit.v1.SaveBackupRequest;
import io.meshkit.v1.SaveBackupResponse;
import io.omnirelay.internal.backup.BackupWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends one backup. It copies the rows of records and audit entries into the file without parsing them, and reads the
 * next page only when the client has received the last one. The file gets its end only if its records match the digest
 * in its header, and no audit entry is missing. Not thread-safe.
 */
final class BackupStream {
    /** A page ends with the row that reaches this size. */
    private static final int PAGE_BYTES = 1 << 20;

    /** The memory for the writer's buffers, and for a page that does not compress. */
    static final int HEAP_BYTES = 2 * PAGE_BYTES;

    /** The node has reached the backup's revision before the first page. */
    private static final ReadOptions LOCAL =
            ReadOptions.newBuilder().setLevel(ReadLevel.READ_LEVEL_LOCAL).build();

    private final Reads reads;
    private final LongSupplier timeoutMs;
    private final long bytesPerSecond;
    private final BackupHeader header;
    private final DownloadSink sink;
    private final BackupWriter writer;
    private final RecordDigest digest = new RecordDigest();

    /** Writes the page that begins at a position, and returns the position of the next page, or null after the last. */
    private interface Page<P> {
        @Nullable
        P write(StoreView view, P from) throws IOException;
    }

    private BackupStream(
            Reads reads,
            LongSupplier timeoutMs,
            long bytesPerSecond,
            BackupHeader header,
            DownloadSink sink,
            BackupWriter writer) {
        this.reads = reads;
        this.timeoutMs = timeoutMs;
        this.bytesPerSecond = bytesPerSecond;
        this.header = header;
        this.sink = sink;
        this.writer = writer;
    }

    static void send(
            Reads reads, LongSupplier timeoutMs, SaveBackupRequest request, Backups.Plan plan, DownloadSink sink)
            throws IOException {
        Messages file = new Messages(sink);
        try (BackupWriter writer = new BackupWriter(file, plan.header())) {
            new BackupStream(reads, timeoutMs, request.getBytesPerSecond(), plan.header(), sink, writer)
                    .write(plan, !request.getWithoutTokens());
        }
        sink.send(SaveBackupResponse.newBuilder()
                .setSha256(ByteString.copyFrom(file.digest.digest()))
                .build());
    }

    private void write(Backups.Plan plan, boolean withTokens) throws IOException {
        if (header.getFull()) {
            inPages(Keys.EMPTY, this::writeRecords);
            if (!digest.value().equals(header.getRecordDigest())) {
                throw damaged("its records do not match their hash at revision " + header.getRevision());
            }
        }
        if (withTokens) {
            Backups.requireHashes();
            inPages("", this::writeTokenHashes);
            inPages(ByteString.EMPTY, this::writePurgedContent);
        }
        // A restore or a recovery leaves a gap between two ranges.
        for (RevisionRange range : plan.kept().ranges()) {
            if (range.getLast() > header.getHistoryAfter()) {
                inPages(
                        Math.max(range.getFirst(), header.getHistoryAfter() + 1),
                        (view, from) -> writeEntries(view, from, range.getLast()));
            }
        }
        writer.end();
    }

    private <P> void inPages(P first, Page<P> page) {
        P next = first;
        while (next != null) {
            P from = next;
            sink.awaitReady(writer.nanosAheadOf(bytesPerSecond));
            AtomicBoolean hasTurn = new AtomicBoolean();
            try {
                next = reads.readAtLevel(LOCAL, Deadline.ofCall(timeoutMs.getAsLong()), (view, _) -> {
                            hasTurn.set(true);
                            try {
                                return Optional.ofNullable(page.write(view, from));
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        })
                        .orElse(null);
            } catch (RegistryException e) {
                // A pipe cannot start again, so a page that was refused its turn asks for another one.
                if (e.code() != ErrorCode.OVERLOADED || hasTurn.get()) {
                    throw e;
                }
                sink.awaitReady(Durations.toNanos(e.detail().getRetryDelay()));
            } finally {
                Permit.releaseReadTurn();
            }
        }
    }

    private byte @Nullable [] writeRecords(StoreView view, byte[] fromKey) throws IOException {
        try (Cursor rows = atBackupRevision(view).scan(Tables.RECORDS, fromKey, null)) {
            for (long bytes = 0; rows.next(); ) {
                byte[] key = rows.key();
                if (bytes >= PAGE_BYTES) {
                    return key;
                }
                byte[] row = rows.value();
                // A key begins with the number of its kind's field.
                writer.addRecord(key[0], row);
                digest.add(row);
                bytes += row.length;
            }
        }
        return null;
    }

    /** Undoes the changes since the backup began. That fails if a purge has removed content from them. */
    private StoreView atBackupRevision(StoreView view) {
        return switch (HistoricalView.selectionAt(RecordKinds.CATALOG, view, header.getRevision(), _ -> true)) {
            case HistoricalView.Result.View(StoreView past) -> past;
            case HistoricalView.Result.Gone gone ->
                throw new RegistryException(
                        gone.error().toBuilder().setHint("Repeat the backup.").build());
            case HistoricalView.Result.Ahead _ ->
                throw new IllegalStateException("the store is behind the backup's revision " + header.getRevision());
        };
    }

    private @Nullable String writeTokenHashes(StoreView view, String afterKey) throws IOException {
        var result = (QueryResult.Answered) Queries.execute(
                view,
                ListCredentialHashesRequest.newBuilder().setAfterKey(afterKey).build());
        var page = (ListCredentialHashesResponse) result.response();
        writer.addCredentials(page);
        return page.getNextKey().isEmpty() ? null : page.getNextKey();
    }

    private @Nullable ByteString writePurgedContent(StoreView view, ByteString fromKey) throws IOException {
        ListPurgedContentResponse page = PurgedHashes.list(
                view, ListPurgedContentRequest.newBuilder().setFromKey(fromKey).build());
        writer.addPurgedContent(page.getHashesList());
        return page.getNextKey().isEmpty() ? null : page.getNextKey();
    }

    /** @param last inclusive */
    private @Nullable Long writeEntries(StoreView view, long from, long last) throws IOException {
        if (from < StateMeta.oldestRetainedRevision(view)) {
            throw compacted(from);
        }
        long revision = from;
        try (Cursor rows = view.scan(Tables.JOURNAL, RowKeys.journal(from), RowKeys.journal(last + 1))) {
            for (long bytes = 0; revision <= last && bytes < PAGE_BYTES; revision++) {
                if (!rows.next() || RowKeys.revisionOf(rows.key()) != revision) {
                    throw damaged("revision " + revision + " is missing from its audit history");
                }
                byte[] entry = JournalRows.unpack(rows.value());
                writer.addAuditEntry(entry);
                bytes += entry.length;
            }
        }
        return revision <= last ? revision : null;
    }

    static RegistryException compacted(long revision) {
        return RegistryException.of(
                ErrorCode.COMPACTED,
                "audit entry " + revision + " has been compacted",
                "Save a full backup that starts at a later revision.");
    }

    private static RegistryException damaged(String reason) {
        return RegistryException.of(
                ErrorCode.CORRUPTION,
                "this node cannot create a backup: " + reason,
                "Use another node. To compare the nodes, run: omnirelay quorum hash");
    }

    /** Sends each write as a message, and hashes it. */
    private static final class Messages extends OutputStream {
        final MessageDigest digest = Bytes.sha256();
        private final DownloadSink sink;

        Messages(DownloadSink sink) {
            this.sink = sink;
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            digest.update(bytes, offset, length);
            sink.send(SaveBackupResponse.newBuilder()
                    .setData(ByteString.copyFrom(bytes, offset, length))
                    .build());
        }
    }
}
