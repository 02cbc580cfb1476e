package io.omnirelay.cli.ops.backup;

import com.google.protobuf.ByteString;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.AuthorityServiceGrpc;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.GetStateHashRequest;
import io.meshkit.v1.GetStateHashResponse;
import io.meshkit.v1.ListAuthoritiesRequest;
import io.meshkit.v1.ListCredentialHashesRequest;
import io.meshkit.v1.ListCredentialHashesResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.SaveBackupRequest;
import io.meshkit.v1.SnapshotServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.ops.audit.AuditWalk;
import io.omnirelay.cli.output.Progress;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.internal.backup.BackupHeaders;
import io.omnirelay.internal.backup.BackupWriter;
import io.omnirelay.internal.backup.KnownAuthorities;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes a backup from ordinary reads, for a quorum at feature level 7, whose members may not know SaveBackup. Such a
 * quorum has no hashes of purged content. Delete this class when level 7 is no longer served.
 *
 * @param err receives warnings
 */
record ClientBackup(Session session, String clusterId, SaveBackupRequest request, Progress progress, PrintStream err) {
    private static final List<String> ALL_KINDS = List.of();

    /**
     * Writes the backup.
     *
     * @throws ConnectionLostException if the connection breaks before all records have arrived
     */
    void write(OutputStream out) {
        AuditWalk audit = new AuditWalk(session);
        long beforeOldest = AuditWalk.revisionBeforeOldest(audit.count());
        GetStateHashResponse state =
                session.call(QuorumServiceGrpc.getGetStateHashMethod(), GetStateHashRequest.getDefaultInstance());
        BackupHeader.Builder header = BackupHeaders.of(
                        request, state, beforeOldest, session.clock().nowMs())
                .setClusterId(clusterId)
                .addAllAuthorities(authorities());
        try (RecordScan.Records records = request.getIncremental()
                ? null
                : new RecordScan(session, session.settings().node()).open(ALL_KINDS)) {
            if (records != null && records.revision() != header.getRevision()) {
                header.setRevision(records.revision())
                        .setHistoryAfter(Math.min(header.getHistoryAfter(), records.revision()))
                        .setEndHash(audit.hashAt(records.revision()).orElse(ByteString.EMPTY));
            }
            try (BackupWriter writer = new BackupWriter(out, header.build())) {
                if (records != null) {
                    records.forEach(record -> add(writer, "records", () -> writer.addRecord(record)));
                }
                if (!request.getWithoutTokens()) {
                    writeTokenHashes(writer);
                }
                audit.forEach(header.getHistoryAfter() + 1, header.getRevision(), entry -> {
                    add(writer, "history", () -> writer.addAuditEntry(entry.toByteArray()));
                    return true;
                });
                writer.end();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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

    private void writeTokenHashes(BackupWriter writer) throws IOException {
        String key = "";
        do {
            ListCredentialHashesResponse page = session.call(
                    SnapshotServiceGrpc.getListCredentialHashesMethod(),
                    ListCredentialHashesRequest.newBuilder().setAfterKey(key).build());
            writer.addCredentials(page);
            key = page.getNextKey();
        } while (!key.isEmpty());
    }

    private interface Step {
        void run() throws IOException;
    }

    private void add(BackupWriter writer, String section, Step step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        progress.show("saving the " + section);
        LockSupport.parkNanos(writer.nanosAheadOf(request.getBytesPerSecond()));
    }
}
