package io.omnirelay.cli.mesh.backup;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.CountAuditRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestoreResponse;
import io.meshkit.v1.SnapshotServiceGrpc;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.ops.backup.AccessChanges;
import io.omnirelay.cli.ops.backup.BackupRestorer;
import io.omnirelay.cli.ops.backup.BackupSaver;
import io.omnirelay.cli.ops.backup.ConnectionLostException;
import io.omnirelay.cli.ops.backup.PurgeCheck;
import io.omnirelay.cli.ops.backup.RecordScan;
import io.omnirelay.cli.output.FileKind;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.OutputFile;
import io.omnirelay.cli.output.ShellWord;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.snapshot.BackupFile;
import io.omnirelay.cli.snapshot.BackupFolder;
import io.omnirelay.cli.snapshot.LaterPurges;
import io.omnirelay.cli.snapshot.RestorePoint;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh backup restore}: replaces the registry's records with those of a backup, as of a chosen
 * revision or time. It first saves the current records to a file, and it reports how roles and role bindings (together,
 * "grants") change.
 *
 * <p>A backup directory may hold several "histories", each a series of backups with continuous revisions.
 */
@IgnoredOptions("--consistency")
@Command(
        name = "restore",
        description = {
            "Restores the registry's records from a backup.",
            "During the restore, the registry serves no other clients. Watches restart with the full state."
        },
        footer = {
            "",
            "Tokens, certificates and members are unchanged. Missing roles and bindings are added from the backup,",
            "unless that could undo a revocation. Leaders and workers register again automatically.",
            "To rebuild a lost quorum with its credentials: omnirelay quorum recover --from DIR."
        })
@SuppressWarnings("NullAway.Init") // The parent and the source are set by picocli.
public final class BackupRestoreCommand implements Callable<Integer> {

    private static final long NO_RATE_LIMIT = 0;

    @ParentCommand
    BackupCommand parent;

    @Parameters(paramLabel = "FILE|DIR", description = "Backup file or directory; - for standard input.")
    Path source;

    @Mixin
    RestorePointFlags pointFlags;

    @Option(
            names = "--replace",
            description = "Restore even if the registry has records. They are first saved to the --former file.")
    boolean replace;

    @Option(
            names = "--former",
            paramLabel = "FILE",
            description = "File for the backup of the replaced records. Default: before-restore-TIME.backup in the"
                    + " current directory.")
    @Nullable
    Path safetyBackupFile;

    @Option(
            names = "--restore-access",
            description = "Add the backup's roles and bindings even if they may have been revoked since.")
    boolean restoreAccess;

    @Option(names = "--restore-purged", description = "Restore config documents even if they have been purged since.")
    boolean restorePurged;

    @Option(
            names = "--skip-lease-wait",
            description =
                    "Do not wait for the leases of the backup's leaders and workers. Use only if they have stopped.")
    boolean skipLeaseWait;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Reason for the change, recorded in the audit history.")
    @Nullable
    String reason;

    @Option(names = "--ticket", paramLabel = "TICKET", description = "Change ticket, recorded in the audit history.")
    @Nullable
    String ticket;

    @Option(
            names = "--request-approval",
            description = "Request the approval that a policy requires, instead of restoring.")
    boolean requestApproval;

    @Option(
            names = "--approval",
            paramLabel = "ID",
            description = "Restore under this granted approval. Specify the same --revision as in the request.")
    @Nullable
    String approval;

    @Option(names = "--dry-run", description = "Check the backup, show what it would restore, and change nothing.")
    boolean dryRun;

    @Override
    public Integer call() {
        pointFlags.check();
        MeshCommand mesh = parent.mesh;
        try (BackupFolder folder = parent.open(source);
                Session session = Session.ofOneRegion(mesh.global(), mesh.streams(), BackupCommand.TIMEOUT_DEFAULT)
                        .requiringSupportedQuorum()) {
            RestorePoint point = pointFlags.select(folder, session, mesh.streams());
            restore(session, point, LaterPurges.find(source, folder, point));
        } catch (ConnectionLostException e) {
            throw e.reason();
        }
        return 0;
    }

    private void restore(Session session, RestorePoint point, LaterPurges laterPurges) {
        MeshCommand mesh = parent.mesh;
        Streams streams = mesh.streams();

        BackupRestorer restorer = new BackupRestorer(session, streams, point, buildBeginRequest(point), options());
        // The server skips the backup's roles and bindings if restoring them could give back access that an
        // administrator has taken away.
        boolean skipsGrants = restorer.preview().getAccessSkipped();
        boolean holdsRecords = restorer.holdsRecords();
        if (!restorePurged) {
            new PurgeCheck(session, laterPurges).requireNothingPurged(point);
        }
        // It may be the only copy from before an earlier attempt.
        if (holdsRecords && safetyBackupFile != null && FileKind.of(safetyBackupFile) == FileKind.BACKUP) {
            throw RegistryException.of(
                    ErrorCode.ALREADY_EXISTS,
                    "nothing was restored, because " + safetyBackupFile + " already exists",
                    "Specify a new file with --former.");
        }
        String pointDescription = "as of revision " + point.revision() + ", " + Names.format(point.time());
        if (dryRun) {
            streams.out()
                    .println("dry run, would restore the records " + pointDescription
                            + (holdsRecords && !replace ? "; the registry holds records, so you need --replace" : ""));
            describeAccessChanges(session, point, skipsGrants).forEach(streams.out()::println);
            return;
        }
        if (requestApproval || (holdsRecords && !replace)) {
            // Send only the restore's first request. It files the approval request, or else fails because the registry
            // has records and --replace is missing.
            mesh.printMutation(SnapshotServiceGrpc.getRestoreMethod(), restorer.begin());
            return;
        }
        List<String> accessReport = describeAccessChanges(session, point, skipsGrants);
        if (holdsRecords) {
            saveCurrentRecords(session);
        }
        RestoreResponse response = restorer.run(laterPurges, restorePurged);
        accessReport.forEach(streams.err()::println);
        if (mesh.global().format() == Format.TABLE) {
            streams.out()
                    .println("restored " + response.getRecords() + " records " + pointDescription
                            + "; the registry is at revision "
                            + response.getResult().getRevision());
        } else {
            mesh.printMutation(SnapshotServiceGrpc.getRestoreMethod(), response);
        }
    }

    private MutationOptions options() {
        return MutationOptions.newBuilder()
                .setReason(Texts.orEmpty(reason))
                .setChangeTicket(Texts.orEmpty(ticket))
                .setRequestApproval(requestApproval)
                .setApprovalId(Texts.orEmpty(approval))
                .build();
    }

    private RestoreBegin buildBeginRequest(RestorePoint point) {
        // Take the counters from the newest backup, so that fencing tokens and epochs are never issued twice.
        BackupFile newest = point.history().newestRestorable().orElse(point.file());
        return RestoreBegin.newBuilder()
                .setClusterId(point.clusterId())
                .setRevision(point.revision())
                .setTime(point.time())
                .setReplace(replace)
                .setCounters(newest.header().getCounters())
                .setRestoreAccess(restoreAccess)
                .setSkipLeaseWait(skipLeaseWait)
                .setCommand(retryCommand(point))
                .build();
    }

    /** Returns the command line that restores the same point again. */
    private String retryCommand(RestorePoint point) {
        String path = source.equals(BackupFolder.STANDARD_STREAM)
                ? "-"
                : source.toAbsolutePath().normalize().toString();
        return "omnirelay mesh backup restore " + Visible.escapeLine(ShellWord.quote(path)) + " --history "
                + ShellWord.quote(point.history().id()) + " --revision " + point.revision() + " --replace"
                + (restoreAccess ? " --restore-access" : "") + (restorePurged ? " --restore-purged" : "")
                + (skipLeaseWait ? " --skip-lease-wait" : "");
    }

    private List<String> describeAccessChanges(Session session, RestorePoint point, boolean skipsGrants) {
        AccessChanges changes = new AccessChanges();
        try {
            readCurrent(session, AccessChanges.KINDS, changes::addCurrent);
        } catch (RegistryException e) {
            return List.of("access: failed to list the permissions that the restore changes: "
                    + e.detail().getMessage());
        }
        point.forEachRecord(changes::addFromBackup);
        return changes.describe(skipsGrants);
    }

    private void readCurrent(Session session, List<String> kinds, Consumer<RegistryRecord> consumer) {
        // Fail fast if another restore is running: this single read is then rejected at once, whereas the scan
        // below would block.
        var unused = session.client()
                .call(
                        AuditServiceGrpc.getCountAuditMethod(),
                        CountAuditRequest.getDefaultInstance(),
                        new CallSettings(session.settings().deadline(), null, false));
        try (RecordScan.Records records =
                new RecordScan(session, parent.mesh.global().node()).open(kinds)) {
            records.forEach(consumer);
        }
    }

    private void saveCurrentRecords(Session session) {
        Path file = safetyBackupFile;
        // Two restores within a second must not share a file.
        for (long seconds = session.clock().nowMs() / 1000; file == null; seconds++) {
            Path candidate = Path.of("before-restore-" + seconds + ".backup");
            file = Files.exists(candidate) ? null : candidate;
        }
        BackupSaver saver = new BackupSaver(
                session,
                parent.mesh.streams(),
                NO_RATE_LIMIT,
                session.rights().mayCallForAllRecords(SnapshotServiceGrpc.getListCredentialHashesMethod()));
        if (OutputFile.isStream(file)) {
            OutputFile.write(file, FileKind.BACKUP, saver::toStream);
        } else {
            saver.toFile(file);
        }
        parent.mesh.streams().err().println("The current records are saved in " + file);
    }
}
