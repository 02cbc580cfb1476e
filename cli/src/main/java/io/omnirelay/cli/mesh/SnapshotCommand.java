package io.omnirelay.cli.mesh;

import com.google.protobuf.Struct;
import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.BackupEnd;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RestoreResponse;
import io.meshkit.v1.SnapshotServiceGrpc;
import io.omnirelay.cli.output.FileTrouble;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.snapshot.BackupFile;
import io.omnirelay.cli.snapshot.BackupFolder;
import io.omnirelay.cli.snapshot.RestorePoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code omnirelay mesh snapshot}. */
@Command(
        name = "snapshot",
        description = "Backups of the registry: all records and their history.",
        synopsisSubcommandLabel = "COMMAND",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
final class SnapshotCommand {
    /** Large registries take their time for a step. */
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(60);

    @ParentCommand
    MeshCommand mesh;

    @Command(
            description = {
                "Saves the registry while it serves.",
                "To a file: everything. To a directory: the first time everything, then what has happened"
                        + " since, and everything again when the last full backup is old."
            },
            footer = {"", "A backup holds no secret: neither tokens nor keys."})
    int save(
            @Parameters(paramLabel = "FILE|DIR", description = "A directory must exist.") Path target,
            @Option(
                            names = "--full-every",
                            paramLabel = "DURATION",
                            description =
                                    "Of a directory: age of the last full backup that asks for another. Default: 7d.")
                    @Nullable
                    String fullEvery,
            @Option(
                            names = "--keep",
                            paramLabel = "DURATION",
                            description = "Of a directory: then remove backups that no revision of this time needs."
                                    + " Default: remove none.")
                    @Nullable
                    String keep,
            @Option(
                            names = "--bytes-per-second",
                            paramLabel = "N",
                            description = "Read no faster, counted before compression. Default: no limit.")
                    long bytesPerSecond) {
        Duration age = fullEvery == null ? Duration.ofDays(7) : GlobalOptions.duration("--full-every", fullEvery);
        Duration kept = keep == null ? null : GlobalOptions.duration("--keep", keep);
        boolean isDirectory = Files.isDirectory(target);
        if (!isDirectory && (fullEvery != null || keep != null)) {
            throw GlobalOptions.invalid(
                    fullEvery != null ? "--full-every" : "--keep",
                    String.valueOf(fullEvery != null ? fullEvery : keep),
                    "a directory that exists as the target: " + target + " is none");
        }
        try (Session session = Session.ofOneRegion(mesh.global(), mesh.streams(), TIMEOUT_DEFAULT)) {
            SnapshotSaving saving = new SnapshotSaving(session, mesh, bytesPerSecond);
            Optional<BackupFile> saved = isDirectory ? saving.next(target, age) : Optional.of(saving.full(target));
            if (saved.isEmpty()) {
                touch(BackupFolder.in(target));
                mesh.streams().err().println("nothing has changed since the last backup");
            } else {
                SnapshotView.print(List.of(saved.get()), mesh.global().format(), mesh.streams());
            }
            if (kept != null) {
                remove(BackupFolder.in(target)
                        .before(Instant.ofEpochMilli(session.clock().nowMs()).minus(kept)));
            }
        }
        return 0;
    }

    /** Its time of change tells when the last backup was made, also if there was nothing to write. */
    private static void touch(BackupFolder folder) {
        try {
            Files.setLastModifiedTime(folder.files().getLast().path(), FileTime.from(Instant.now()));
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST, "cannot write the directory: " + FileTrouble.of(e), "", e);
        }
    }

    private void remove(List<BackupFile> files) {
        for (BackupFile file : files) {
            try {
                Files.deleteIfExists(file.path());
                mesh.streams().err().println("removed " + file.path());
            } catch (IOException e) {
                throw RegistryException.of(
                        ErrorCode.INVALID_REQUEST, "cannot remove " + FileTrouble.of(e), "The new backup is saved.", e);
            }
        }
    }

    @Without({"--context", "--timeout", "--consistency", "--node", "--transport", "--verbose"})
    @Command(description = "Lists the backups in a directory, and what they can restore.")
    int list(@Parameters(paramLabel = "FILE|DIR") Path source) {
        BackupFolder folder = BackupFolder.open(source);
        SnapshotView.print(folder.files(), mesh.global().format(), mesh.streams());
        mesh.streams().err().println("To restore: " + RestorePoint.reach(folder.ofNewestQuorum()) + ".");
        return 0;
    }

    @Without({"--context", "--timeout", "--consistency", "--node", "--transport", "--verbose"})
    @Command(
            description = "Tells how old the newest backup is; for monitoring.",
            exitCodeListHeading = "Exit codes:%n",
            exitCodeList = {"0:It is young enough.", "1:It is older than --max-age."})
    int status(
            @Parameters(paramLabel = "FILE|DIR") Path source,
            @Option(names = "--max-age", paramLabel = "DURATION", description = "Default: 1d.") @Nullable
                    String maxAge) {
        Duration limit = maxAge == null ? Duration.ofDays(1) : GlobalOptions.duration("--max-age", maxAge);
        BackupFile newest = BackupFolder.open(source).files().getLast();
        Duration age = Duration.between(madeAt(newest), Instant.now());
        Streams streams = mesh.streams();
        long seconds = Math.max(0, age.toSeconds());
        if (mesh.global().format() == Format.TABLE) {
            streams.out()
                    .println(SnapshotView.name(newest) + ": revision "
                            + newest.header().getRevision() + ", saved " + Names.of(Durations.fromSeconds(seconds))
                            + " ago");
        } else {
            Struct fields = SnapshotView.fields(newest)
                    .putFields("ageSeconds", SnapshotView.number(seconds))
                    .build();
            SnapshotView.print(fields, mesh.global().format(), streams);
        }
        return age.compareTo(limit) > 0 ? 1 : 0;
    }

    private static Instant madeAt(BackupFile file) {
        try {
            Instant saved = Instant.ofEpochSecond(file.header().getTime().getSeconds());
            Instant touched = Files.getLastModifiedTime(file.path()).toInstant();
            return touched.isAfter(saved) ? touched : saved;
        } catch (IOException e) {
            throw RegistryException.of(ErrorCode.INVALID_REQUEST, "cannot read " + FileTrouble.of(e), "", e);
        }
    }

    @Without({"--context", "--timeout", "--consistency", "--node", "--transport", "--verbose"})
    @Command(description = "Reads backups completely, and checks them.")
    int verify(@Parameters(paramLabel = "FILE|DIR") Path source) {
        BackupFolder folder = BackupFolder.open(source);
        for (BackupFile file : folder.files()) {
            BackupEnd end = file.read(new BackupFile.Reader() {});
            if (mesh.global().format() == Format.TABLE) {
                mesh.streams()
                        .out()
                        .println(SnapshotView.name(file) + ": whole, " + end.getRecords() + " records, "
                                + end.getEntries() + " entries of history");
            } else {
                Struct fields = SnapshotView.fields(file)
                        .putFields("records", SnapshotView.number(end.getRecords()))
                        .putFields("entries", SnapshotView.number(end.getEntries()))
                        .build();
                SnapshotView.print(fields, mesh.global().format(), mesh.streams());
            }
        }
        return 0;
    }

    @Without("--consistency")
    @Command(
            description = {
                "Makes the registry what it was at the time of a backup.",
                "While it runs, the registry answers nobody else. Clients that watch begin anew."
            },
            footer = {
                "",
                "Who may enter stays as it is: tokens, certificates and members of the backup do not come",
                "back. Its roles and bindings are added to those that exist. Leaderships, workers and plans",
                "are made anew by the processes that they belong to."
            })
    int restore(
            @Parameters(paramLabel = "FILE|DIR") Path source,
            @Option(names = "--revision", paramLabel = "N", description = "Default: the newest.") @Nullable
                    Long revision,
            @Option(
                            names = "--time",
                            paramLabel = "TIME",
                            description = "The last revision until then: RFC 3339, or how long ago, for example 2h.")
                    @Nullable
                    String time,
            @Option(
                            names = "--replace",
                            description = "Also if the registry holds records. They are saved to --former first.")
                    boolean replace,
            @Option(
                            names = "--former",
                            paramLabel = "FILE",
                            description = "Where to. Default: before-restore-TIME.backup in this directory.")
                    @Nullable
                    Path former,
            @Option(names = "--reason", paramLabel = "TEXT", description = "Why, for the audit history.") @Nullable
                    String reason,
            @Option(
                            names = "--ticket",
                            paramLabel = "TICKET",
                            description = "The change ticket, for the audit history.")
                    @Nullable
                    String ticket,
            @Option(
                            names = "--request-approval",
                            description = "Ask for the approval that a policy wants, instead of changing anything.")
                    boolean requestApproval,
            @Option(
                            names = "--approval",
                            paramLabel = "ID",
                            description = "Under this approval, once it is given. Name the same --revision.")
                    @Nullable
                    String approval,
            @Option(
                            names = "--dry-run",
                            description = "Check the backup, show what it would restore, and change nothing.")
                    boolean dryRun) {
        if (revision != null && time != null) {
            throw GlobalOptions.invalid("--time", time, "either --revision or --time");
        }
        Streams streams = mesh.streams();
        List<BackupFile> files = BackupFolder.open(source).ofNewestQuorum();
        try (Session session = Session.ofOneRegion(mesh.global(), streams, TIMEOUT_DEFAULT)) {
            Long wanted = time == null
                    ? revision
                    : Long.valueOf(
                            RestorePoint.revisionAt(files, session.clock().past("--time", time)));
            RestorePoint point = RestorePoint.at(files, wanted);
            // All of it is read once before anything changes.
            point.records(record -> {});
            String when = "as of revision " + point.revision() + ", " + Names.of(point.time());
            MutationOptions options = MutationOptions.newBuilder()
                    .setReason(Texts.of(reason))
                    .setChangeTicket(Texts.of(ticket))
                    .setRequestApproval(requestApproval)
                    .setApprovalId(Texts.of(approval))
                    .build();
            SnapshotRestoring restoring = new SnapshotRestoring(session, streams, point, options);
            boolean full = restoring.holdsRecords(point);
            if (dryRun) {
                streams.out()
                        .println("dry run, would restore the records " + when
                                + (full ? "; the registry holds records: they need --replace" : ""));
                return 0;
            }
            if (requestApproval) {
                mesh.shown(SnapshotServiceGrpc.getRestoreMethod(), restoring.begin(point, replace));
                return 0;
            }
            if (full && replace) {
                Path file = former == null
                        ? Path.of("before-restore-" + session.clock().nowMs() / 1000 + ".backup")
                        : former;
                new SnapshotSaving(session, mesh, 0).full(file);
                streams.err().println("The records of now are saved in " + file);
            }
            RestoreResponse answer = restoring.run(point, replace);
            if (mesh.global().format() == Format.TABLE) {
                streams.out()
                        .println("restored " + answer.getRecords() + " records " + when
                                + "; the registry is at revision "
                                + answer.getResult().getRevision());
            } else {
                mesh.shown(SnapshotServiceGrpc.getRestoreMethod(), answer);
            }
        }
        return 0;
    }
}
