package io.omnirelay.cli.ops.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.AuthorityServiceGrpc;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.CredentialHash;
import io.meshkit.v1.GetAuditEntryRequest;
import io.meshkit.v1.GetStateHashRequest;
import io.meshkit.v1.GetStateHashResponse;
import io.meshkit.v1.ListAuthoritiesRequest;
import io.meshkit.v1.ListCredentialHashesRequest;
import io.meshkit.v1.ListCredentialHashesResponse;
import io.meshkit.v1.ListPurgedContentRequest;
import io.meshkit.v1.ListPurgedContentResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.SnapshotServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.ops.audit.AuditWalk;
import io.omnirelay.cli.output.Progress;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.snapshot.AuditChain;
import io.omnirelay.cli.snapshot.BackupFile;
import io.omnirelay.cli.snapshot.BackupWriter;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads the registry's data over RPCs and writes it in the backup format. A full backup has all records at one revision
 * and the entries of the hash-chained audit log; an incremental one has only the audit entries since the previous
 * backup. Both can include the hashes of tokens, so that tokens stay valid after a recovery.
 *
 * <p>The watch that reads the records is flow-controlled, so it sends no faster than the backup is written. Not
 * thread-safe.
 */
final class RegistryBackup {
    private static final List<String> ALL_KINDS = List.of();
    private final Session session;
    private final AuditWalk auditReader;
    private final RecordScan scan;
    private final Progress progress;
    private final PrintStream err;
    private final String clusterId;
    private final long bytesPerSecond;
    private final boolean withTokens;
    private final long startNanos = System.nanoTime();
    private long totalBytes;
    private long recordCount;

    /**
     * Where a backup starts.
     *
     * @param historyId identifies the series of backups that it belongs to
     * @param afterRevision the revision before its first audit entry, or {@link #OLDEST_RETAINED}
     * @param hash the audit chain's hash at that revision; empty if unknown
     * @param lastSequence the sequence number of the newest backup in its directory
     */
    record Start(String historyId, long afterRevision, ByteString hash, long lastSequence) {
        static final long OLDEST_RETAINED = -1;

        /** Starts a backup that is not part of a directory of backups. */
        static Start ofSingleBackup() {
            return ofNewHistory(0);
        }

        static Start ofNewHistory(long lastSequence) {
            return new Start(
                    HexFormat.of().toHexDigits(new SecureRandom().nextInt()),
                    OLDEST_RETAINED,
                    ByteString.EMPTY,
                    lastSequence);
        }

        static Start after(BackupFile file, long lastSequence) {
            return new Start(file.header().getHistoryId(), file.revision(), file.endHash(), lastSequence);
        }

        /** Returns a start in the same series that begins after another revision. */
        Start withRevision(long revision) {
            return new Start(historyId, revision, ByteString.EMPTY, lastSequence);
        }
    }

    /**
     * Creates a backup writer.
     *
     * @param bytesPerSecond the rate limit, measured before compression; 0 for none
     */
    RegistryBackup(Session session, Streams streams, String clusterId, long bytesPerSecond, boolean withTokens) {
        this.withTokens = withTokens;
        this.session = session;
        this.auditReader = new AuditWalk(session);
        this.scan = new RecordScan(session, session.settings().node());
        this.progress = new Progress(streams);
        this.err = streams.err();
        this.clusterId = clusterId;
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Returns true if the audit entry of the revision has been compacted. */
    boolean hasCompacted(long revision) {
        return revision <= AuditWalk.revisionBeforeOldest(auditReader.count());
    }

    /** Returns the audit chain's hash at the revision, or empty if it is in the future or compacted. */
    Optional<ByteString> hashAt(long revision) {
        try {
            return Optional.of(session.call(
                            AuditServiceGrpc.getGetAuditEntryMethod(),
                            GetAuditEntryRequest.newBuilder()
                                    .setRevision(revision)
                                    .build())
                    .getEntry()
                    .getHash());
        } catch (RegistryException e) {
            if (Set.of(ErrorCode.NOT_FOUND, ErrorCode.COMPACTED, ErrorCode.INVALID_REQUEST)
                    .contains(e.code())) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Writes an incremental backup: the audit entries since the start. */
    void writeIncrement(PrintStream out, Start start) {
        GetStateHashResponse state = fetchStateHash();
        try {
            BackupHeader header =
                    buildHeader(state, state.getReadInfo().getRevision(), start).build();
            BackupWriter writer = new BackupWriter(out, header);
            writeHashesAndAudit(writer, out, header);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            progress.clear();
        }
    }

    /**
     * Writes all records, and the audit entries since the start.
     *
     * @throws RecordScan.ConnectionLostException if the connection breaks before all records have arrived
     */
    void writeFull(PrintStream out, Start start) {
        GetStateHashResponse state = fetchStateHash();
        Start effectiveStart = start.afterRevision() < 0
                ? start.withRevision(AuditWalk.revisionBeforeOldest(auditReader.count()))
                : start;
        recordCount = 0;
        try (RecordScan.Records snapshot = scan.open(ALL_KINDS)) {
            BackupHeader header = buildHeader(state, snapshot.revision(), effectiveStart)
                    .setFull(true)
                    .build();
            BackupWriter writer = new BackupWriter(out, header);
            snapshot.forEach(record -> {
                writeUnchecked(() -> writer.addRecord(record));
                progress.show("saving: " + ++recordCount + " records");
                throttle(out, record.getSerializedSize());
            });
            writeHashesAndAudit(writer, out, header);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            progress.clear();
        }
    }

    private GetStateHashResponse fetchStateHash() {
        return session.call(QuorumServiceGrpc.getGetStateHashMethod(), GetStateHashRequest.getDefaultInstance());
    }

    private BackupHeader.Builder buildHeader(GetStateHashResponse state, long revision, Start start) {
        long stateRevision = state.getReadInfo().getRevision();
        ByteString endHash = revision == stateRevision
                ? ByteString.copyFrom(HexFormat.of().parseHex(state.getChainHash()))
                : hashAt(revision).orElse(ByteString.EMPTY);
        long nowMs = session.clock().nowMs();
        return BackupHeader.newBuilder()
                .setClusterId(clusterId)
                .setHistoryId(start.historyId())
                .setRevision(revision)
                .setHistoryAfter(Math.min(start.afterRevision(), revision))
                .setStartHash(start.afterRevision() == 0 ? AuditChain.ROOT : start.hash())
                .setEndHash(endHash)
                .setTime(Timestamps.fromMillis(nowMs))
                .setSequence(Math.max(nowMs, start.lastSequence() + 1))
                .setRecordDigest(state.getRecordDigest())
                .addAllAuthorities(authorities())
                .setCounters(state.getCounters().toBuilder()
                        .setRevision(stateRevision)
                        .setTime(Timestamps.fromMillis(nowMs)));
    }

    private List<AuthorityRecord> authorities() {
        try {
            return KnownAuthorities.collect(session.call(
                    AuthorityServiceGrpc.getListAuthoritiesMethod(), ListAuthoritiesRequest.getDefaultInstance()));
        } catch (RegistryException e) {
            err.println("warning: the backup does not list the CAs, so a recovery from it may not detect CA keys that"
                    + " are out of date: " + Visible.escapeLine(e.detail().getMessage()));
            return List.of();
        }
    }

    private void writeHashesAndAudit(BackupWriter writer, PrintStream out, BackupHeader header) throws IOException {
        if (withTokens) {
            writeTokenHashes(writer);
            writePurgedContent(writer);
        }
        long[] entries = {0};
        auditReader.forEach(header.getHistoryAfter() + 1, header.getRevision(), entry -> {
            writeUnchecked(() -> writer.addAuditEntry(entry));
            progress.show("saving history: " + ++entries[0] + " entries");
            throttle(out, entry.getSerializedSize());
            return true;
        });
        writer.end();
    }

    private void writeTokenHashes(BackupWriter writer) throws IOException {
        String key = "";
        do {
            ListCredentialHashesResponse page = session.call(
                    SnapshotServiceGrpc.getListCredentialHashesMethod(),
                    ListCredentialHashesRequest.newBuilder().setAfterKey(key).build());
            if (!page.getRenewalKey().isEmpty()) {
                // With this key, a recovered quorum recognizes the certificates that this quorum has renewed.
                writer.addRenewalKey(page.getRenewalKey());
            }
            for (CredentialHash hash : page.getHashesList()) {
                writer.addCredential(hash);
            }
            key = page.getNextKey();
        } while (!key.isEmpty());
    }

    private void writePurgedContent(BackupWriter writer) throws IOException {
        ListPurgedContentRequest.Builder request = ListPurgedContentRequest.newBuilder();
        do {
            ListPurgedContentResponse page;
            try {
                page = session.call(SnapshotServiceGrpc.getListPurgedContentMethod(), request.build());
            } catch (RegistryException e) {
                // A role that lists the RPCs of a backup may be older than this one.
                if (e.code() != ErrorCode.FORBIDDEN) {
                    throw e;
                }
                err.println("warning: the backup lacks the hashes of purged content: "
                        + Visible.escapeLine(e.detail().getMessage()));
                return;
            }
            writer.addPurgedContent(page.getHashesList());
            request.setFromKey(page.getNextKey());
        } while (!request.getFromKey().isEmpty());
    }

    private interface Step {
        void run() throws IOException;
    }

    /** Runs a write step, and rethrows its failure unchecked. */
    private static void writeUnchecked(Step step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void throttle(PrintStream out, long writtenBytes) {
        totalBytes += writtenBytes;
        if (out.checkError()) {
            // The disk may be full. The owner of the stream reports the cause.
            throw new UncheckedIOException(new IOException("the backup cannot be written"));
        }
        if (bytesPerSecond > 0) {
            double dueNanos = totalBytes * 1e9 / bytesPerSecond;
            long aheadNanos = (long) dueNanos - (System.nanoTime() - startNanos);
            if (aheadNanos > 0) {
                LockSupport.parkNanos(aheadNanos);
            }
        }
    }
}
