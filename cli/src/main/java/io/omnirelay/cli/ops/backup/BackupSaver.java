package io.omnirelay.cli.ops.backup;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.v1.BackupStart;
import io.meshkit.v1.CountAuditResponse;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.SaveBackupRequest;
import io.meshkit.v1.SnapshotServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.ops.audit.AuditWalk;
import io.omnirelay.cli.output.FileKind;
import io.omnirelay.cli.output.OutputFile;
import io.omnirelay.cli.output.PendingFile;
import io.omnirelay.cli.output.Progress;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.snapshot.BackupFile;
import io.omnirelay.cli.snapshot.BackupFolder;
import io.omnirelay.cli.snapshot.RestorePointSelector;
import io.omnirelay.cli.snapshot.SavedHistory;
import io.omnirelay.internal.files.PlatformFiles.Permissions;
import io.omnirelay.internal.files.TemporaryFile.Access;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Saves a backup to a file, a stream or a directory, for {@code mesh backup save}. A full backup has all records. An
 * incremental one has only the entries that were added to the registry's hash-chained audit log since the previous
 * backup.
 *
 * <p>In a directory, a <em>history</em> is a series of backups whose audit entries continue each other. A
 * <em>chain</em> is a full backup and the unbroken run of incremental ones after it.
 *
 * <p>A file gets its final name only after its records have been compared with the registry's content hash. The node
 * does that for a full backup that it makes. Not thread-safe.
 */
public final class BackupSaver {
    private static final int ATTEMPTS_MAX = 5;

    private enum Kind {
        FULL,
        INCREMENTAL
    }

    private final Session session;
    private final Streams streams;
    private final GetQuorumStatusResponse status;
    private final AuditWalk audit;
    private final long bytesPerSecond;
    private final boolean withTokens;
    private final boolean isMadeByNode;

    /**
     * Creates a saver.
     *
     * @param bytesPerSecond the rate limit, measured before compression; 0 for none
     * @param withTokens whether to save the hashes of tokens
     * @throws RegistryException FORBIDDEN if the caller may not read those
     */
    public BackupSaver(Session session, Streams streams, long bytesPerSecond, boolean withTokens) {
        this.withTokens = withTokens;
        this.session = session;
        this.streams = streams;
        this.status =
                session.call(QuorumServiceGrpc.getGetQuorumStatusMethod(), GetQuorumStatusRequest.getDefaultInstance());
        this.audit = new AuditWalk(session);
        this.bytesPerSecond = Math.max(0, bytesPerSecond);
        this.isMadeByNode = session.rights().caller().getFeatureLevel() >= FeatureLevel.STREAMED_BACKUPS;
        if (withTokens && !session.rights().mayCallForAllRecords(SnapshotServiceGrpc.getListCredentialHashesMethod())) {
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN,
                    "no backup was saved, because this credential may not read the hashes of tokens, and a recovery"
                            + " without them invalidates every token",
                    "Use a credential with mesh.admin, or add --without-tokens.");
        }
    }

    /** Writes a full backup to a stream. What has been sent cannot be taken back, so there is only one attempt. */
    public void toStream(PrintStream out) {
        try {
            write(out, BackupStart.getDefaultInstance(), Kind.FULL);
        } catch (ConnectionLostException e) {
            throw e.reason();
        }
    }

    /** Writes a full backup, including all retained audit entries. */
    public BackupFile toFile(Path file) {
        Path target = OutputFile.resolveLinks(file);
        FileKind.BACKUP.requireMayReplace(target);
        if (FileKind.of(target) == FileKind.BACKUP) {
            requireMayReplace(target);
        }
        try (PendingFile pendingFile = PendingFile.forTarget(target)) {
            writeFull(pendingFile, file.toString(), BackupStart.getDefaultInstance());
            publish(pendingFile, target);
            return BackupFile.open(file);
        } catch (IOException e) {
            throw OutputFile.writeError(file.toString(), e);
        }
    }

    /**
     * Adds the next backup to a directory. It is incremental if it continues an intact chain whose full backup is
     * younger than the interval, and full otherwise.
     */
    public BackupFile toDirectory(Path directory, Duration fullBackupInterval) {
        BackupFolder folder = BackupFolder.scanDirectory(directory);
        folder.readErrors().forEach(problem -> warn(problem.detail().getMessage()));
        if (!withTokens
                && folder.histories().stream()
                        .anyMatch(history -> history.newest().hasTokens())) {
            throw losesTokens(directory);
        }
        String name = "the new backup in " + directory.toAbsolutePath();
        try (PendingFile pendingFile = new PendingFile(OutputFile.resolveLinks(directory), "backup")) {
            Path target =
                    BackupFolder.pathForNewFile(directory, writeNext(folder, pendingFile, name, fullBackupInterval));
            publish(pendingFile, target);
            return BackupFile.open(target);
        } catch (IOException e) {
            throw OutputFile.writeError(name, e);
        }
    }

    /** Throws if the existing backup has something that the new one will lack. */
    private void requireMayReplace(Path file) {
        BackupFile existing;
        try {
            existing = BackupFile.open(file);
        } catch (RegistryException e) {
            // Nothing can be restored from it.
            return;
        }
        if (!existing.header().getClusterId().equals(status.getClusterId())) {
            throw RegistryException.of(
                    ErrorCode.ALREADY_EXISTS,
                    file + " was not replaced, because it is a backup of another quorum",
                    "Specify another file, or delete this one first.");
        }
        if (!withTokens && existing.hasTokens()) {
            throw losesTokens(file);
        }
    }

    /** Renames the file into place. A new backup is private to its owner; a replaced file keeps its mode. */
    private static void publish(PendingFile pendingFile, Path target) throws IOException {
        Optional<Permissions> oldPermissions = OutputFile.permissions(target);
        if (oldPermissions.isPresent()) {
            pendingFile.setPermissions(oldPermissions.get());
        }
        pendingFile.moveTo(target);
    }

    private BackupFile writeNext(BackupFolder folder, PendingFile pendingFile, String name, Duration fullBackupInterval)
            throws IOException {
        List<SavedHistory> clusterHistories = folder.histories().stream()
                .filter(history -> history.clusterId().equals(status.getClusterId()))
                .toList();
        BackupStart newHistory =
                BackupStart.newBuilder().setLastSequence(folder.lastSequence()).build();
        for (SavedHistory history : clusterHistories) {
            Optional<BackupFile> lastBackup = lastIntact(history).filter(this::matchesRegistryAuditLog);
            if (lastBackup.isPresent()) {
                return continueHistory(
                        history,
                        lastBackup.get(),
                        newHistory.toBuilder()
                                .setHistoryId(history.id())
                                .setAfterRevision(lastBackup.get().revision())
                                .setHash(lastBackup.get().endHash())
                                .build(),
                        pendingFile,
                        name,
                        fullBackupInterval);
            }
        }
        if (!clusterHistories.isEmpty()
                && clusterHistories.getFirst().newest().revision() <= AuditWalk.revisionBeforeOldest(audit.count())) {
            // The registry has compacted the audit entries that would link this backup to the last one. Keep the
            // history id anyway: if this happened every time, each backup would start its own history, and none would
            // be pruned.
            streams.err()
                    .println("note: the audit history since the last backup is no longer kept; saving a full backup");
            return writeFull(
                    pendingFile,
                    name,
                    newHistory.toBuilder()
                            .setHistoryId(clusterHistories.getFirst().id())
                            .build());
        }
        if (!folder.histories().isEmpty()) {
            streams.err()
                    .println("note: the registry's audit history does not match any backup in the"
                            + " directory, so this full backup starts a new history");
        }
        return writeFull(pendingFile, name, newHistory);
    }

    private Optional<BackupFile> lastIntact(SavedHistory history) {
        for (BackupFile file : history.files().reversed()) {
            if (file.isIntact()) {
                return Optional.of(file);
            }
            warn(RestorePointSelector.describeProblem(file));
        }
        return Optional.empty();
    }

    /**
     * Returns true if the registry's audit log continues the file, i.e. has the same hash at the file's last revision.
     */
    private boolean matchesRegistryAuditLog(BackupFile file) {
        return audit.hashAt(file.revision()).filter(file.endHash()::equals).isPresent();
    }

    private BackupFile continueHistory(
            SavedHistory history,
            BackupFile lastBackup,
            BackupStart start,
            PendingFile pendingFile,
            String name,
            Duration fullBackupInterval)
            throws IOException {
        List<BackupFile> chain = history.chainFromFull(lastBackup);
        if (chain.isEmpty()) {
            warn(RestorePointSelector.describeProblem(lastBackup) + "; saving a full backup");
            // A file of the chain is missing or damaged. The audit entries that are still retained may fill the gap.
            return writeFull(
                    pendingFile,
                    name,
                    start.toBuilder().clearAfterRevision().clearHash().build());
        }
        long ageMs = session.clock().nowMs() - chain.getFirst().time().toEpochMilli();
        boolean isFullBackupDue = ageMs < 0 || ageMs >= fullBackupInterval.toMillis() || !lastBackup.hasCurrentFormat();
        if (!isFullBackupDue) {
            try {
                BackupFile increment = write(pendingFile, name, start, Kind.INCREMENTAL);
                SavedHistory extendedHistory = history.withFile(increment);
                if (!increment.recordsPurge() && extendedHistory.isRestorable(increment)) {
                    extendedHistory.verify(increment);
                    return increment;
                }
                // After a purge, the new backup must not need the earlier files, which have the content.
                streams.err()
                        .println("note: "
                                + (increment.recordsPurge() ? "content was purged" : "the registry was restored")
                                + " since the last backup; saving a full backup");
            } catch (RegistryException e) {
                if (e.code() != ErrorCode.COMPACTED && e.code() != ErrorCode.CORRUPTION) {
                    throw e;
                }
                warn(e.detail().getMessage() + "; saving a full backup");
            }
        }
        return writeFull(pendingFile, name, start);
    }

    private BackupFile writeFull(PendingFile pendingFile, String name, BackupStart initialStart) throws IOException {
        BackupStart start = initialStart;
        for (int attempt = 1; ; attempt++) {
            try {
                BackupFile file = write(pendingFile, name, start, Kind.FULL);
                if (!isMadeByNode) {
                    if (!file.isIntact()) {
                        throw file.damage().orElseThrow();
                    }
                    // Verify the file on its own, as a history of one backup.
                    BackupFolder.singleFileHistory(file).verify(file);
                }
                return file;
            } catch (RegistryException e) {
                if (e.code() != ErrorCode.COMPACTED || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                // Audit entries were compacted while they were being read. Skip another tenth of the oldest entries on
                // each attempt, to stay ahead of compaction.
                CountAuditResponse count = audit.count();
                start = start.toBuilder()
                        .setAfterRevision(count.getOldestRevision() + count.getEntries() * attempt / (2 * ATTEMPTS_MAX))
                        .clearHash()
                        .build();
            }
        }
    }

    /** Writes the pending file, and starts again if the connection breaks. */
    private BackupFile write(PendingFile pendingFile, String name, BackupStart start, Kind kind) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return BackupFile.open(pendingFile.write(Access.OWNER_ONLY, out -> write(out, start, kind)), name);
            } catch (ConnectionLostException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e.reason();
                }
            }
        }
    }

    private void write(PrintStream destination, BackupStart start, Kind kind) {
        SaveBackupRequest request = SaveBackupRequest.newBuilder()
                .setWithoutTokens(!withTokens)
                .setBytesPerSecond(bytesPerSecond)
                .setIncremental(kind == Kind.INCREMENTAL)
                .setStart(start)
                .build();
        OutputStream out = failingAtOnce(destination);
        Progress progress = new Progress(streams);
        try {
            if (isMadeByNode) {
                NodeBackup.write(session, request, out, progress);
            } else {
                new ClientBackup(session, status.getClusterId(), request, progress, streams.err()).write(out);
            }
        } finally {
            progress.clear();
        }
    }

    /** A PrintStream hides that its disk is full, or that its reader has gone. Its owner reports the cause. */
    private static OutputStream failingAtOnce(PrintStream destination) {
        return new FilterOutputStream(destination) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                destination.write(bytes, offset, length);
                if (destination.checkError()) {
                    throw new IOException("the backup cannot be written");
                }
            }
        };
    }

    private void warn(String text) {
        streams.err().println("warning: " + Visible.escapeLine(text));
    }

    private static RegistryException losesTokens(Path target) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                "no backup was saved, because " + target
                        + " holds a backup with tokens, which one without them must not replace",
                "Specify another file or directory.");
    }
}
