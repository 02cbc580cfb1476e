package io.omnirelay.cli.mesh.backup;

import com.google.protobuf.Struct;
import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.agent.supervise.TokenRenewal;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.ops.backup.BackupSaver;
import io.omnirelay.cli.output.FileKind;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.OutputFile;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.snapshot.BackupCheck;
import io.omnirelay.cli.snapshot.BackupFile;
import io.omnirelay.cli.snapshot.BackupFolder;
import io.omnirelay.cli.snapshot.RestorePointSelector;
import io.omnirelay.cli.snapshot.SavedHistory;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.internal.files.PlatformFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh backup}: saves, lists and verifies full and incremental backups of the registry. A
 * <em>history</em> is a series of backups that continue the same sequence of revisions. One directory may hold several
 * histories.
 */
@Command(
        name = "backup",
        description = "Manages backups of the registry's records and their history.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class BackupCommand {
    /** The default timeout of each RPC, which is long because a large registry responds slowly. */
    static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(60);

    /** A backup that is dated further ahead than this was saved with a wrong clock, so its age is unknown. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(5);

    private static final String ACCEPT_HELP = "Accept a backup that was saved without the hashes of tokens.";

    @ParentCommand
    MeshCommand mesh;

    @Command(
            description = {
                "Saves a backup while the registry keeps serving.",
                "A file gets a full backup. A directory gets a full backup first and incremental ones after that, with"
                        + " a new full backup when the last one is old or cannot be continued."
            },
            footer = {
                "",
                "A backup contains all config documents and the hashes of tokens, but no tokens or keys.",
                "Only its owner can read a new file."
            })
    int save(
            @Parameters(
                            paramLabel = "FILE|DIR",
                            description =
                                    "Target file or directory; - for standard output. A directory is created if its"
                                            + " name ends with /.")
                    String name,
            @Option(
                            names = "--full-every",
                            paramLabel = "DURATION",
                            description = "For a directory: save a new full backup when the last one is this old."
                                    + " Default: 7d.")
                    @Nullable
                    String fullEvery,
            @Option(
                            names = "--keep",
                            paramLabel = "DURATION",
                            description =
                                    "For a directory: after saving, remove backups that are not needed to restore any"
                                            + " revision within this period. Default: remove none.")
                    @Nullable
                    String keep,
            @Option(
                            names = "--prune-other-histories",
                            description =
                                    "With --keep: also remove the last backups of other histories once they are that"
                                            + " old.")
                    boolean pruneOtherHistories,
            @Option(
                            names = "--bytes-per-second",
                            paramLabel = "N",
                            description = "Read rate limit, before compression. Default: no limit.")
                    long bytesPerSecond,
            @Option(
                            names = "--without-tokens",
                            description = "Omit the hashes of tokens, which only mesh.admin may read. After a recovery,"
                                    + " tokens must be issued again.")
                    boolean withoutTokens) {
        Duration age = fullEvery == null ? Duration.ofDays(7) : OptionValues.duration("--full-every", fullEvery);
        Duration retention = keep == null ? null : OptionValues.duration("--keep", keep);
        Path target = Path.of(name);
        boolean isNewDirectory = name.endsWith("/") && Files.notExists(target);
        boolean isStandardOutput = target.equals(BackupFolder.STANDARD_STREAM);
        boolean isDirectory = !isStandardOutput && (isNewDirectory || Files.isDirectory(target));
        if (!isDirectory && (fullEvery != null || keep != null)) {
            throw RegistryException.invalid(
                    (fullEvery != null ? "--full-every" : "--keep") + " needs a directory, and " + target
                            + " is not one",
                    "End the name with / to create the directory, or omit the option to save a single file.");
        }
        if (pruneOtherHistories && retention == null) {
            throw OptionValues.requires("--prune-other-histories", "--keep");
        }
        Streams streams = mesh.streams();
        if (isStandardOutput && streams.outTerminal()) {
            throw RegistryException.invalid(
                    "cannot write a backup to a terminal, because a backup is binary",
                    "Specify a file, or redirect standard output to a pipe or a file.");
        }
        try (Session session = Session.ofOneRegion(mesh.global(), streams, TIMEOUT_DEFAULT)
                        .requiringSupportedQuorum();
                TokenRenewal _ = new TokenRenewal(session.client())) {
            BackupSaver saver = new BackupSaver(session, mesh.streams(), bytesPerSecond, !withoutTokens);
            // Standard output must contain only the backup, so no summary is printed.
            if (isStandardOutput || (target.equals(Path.of("/dev/stdout")) && !streams.outTerminal())) {
                saveToStandardOutput(saver, streams.out());
                return 0;
            }
            if (OutputFile.isStream(target)) {
                OutputFile.write(target, FileKind.BACKUP, saver::toStream);
                return 0;
            }
            if (isNewDirectory) {
                makeDirectory(target);
            }
            BackupFile savedBackup = isDirectory ? saver.toDirectory(target, age) : saver.toFile(target);
            if (savedBackup.isUnchanged()) {
                streams.err().println("nothing has changed since the last backup");
            } else {
                BackupView.print(List.of(savedBackup), mesh.global().format(), streams);
            }
            if (retention != null) {
                Instant retentionCutoff =
                        Instant.ofEpochMilli(session.clock().nowMs()).minus(retention);
                // If a history id is passed, other histories are removed too once their newest file is older than the
                // cutoff.
                remove(BackupFolder.scanDirectory(target)
                        .obsoleteFiles(
                                retentionCutoff,
                                pruneOtherHistories ? savedBackup.header().getHistoryId() : null));
            }
        }
        return 0;
    }

    private static void saveToStandardOutput(BackupSaver saver, PrintStream out) {
        try {
            saver.toStream(out);
        } catch (UncheckedIOException e) {
            if (!out.checkError()) {
                throw e;
            }
        }
        // Other commands ignore a reader that stops early, but a backup is useless without its end.
        if (out.checkError()) {
            throw RegistryException.invalid(
                    "the backup is incomplete: standard output was closed, or its disk is full",
                    "Check the program or the file that receives it.");
        }
    }

    private static void makeDirectory(Path directory) {
        try {
            PlatformFiles.createOwnerOnlyDirectory(directory);
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "cannot create " + FileErrors.describe(e),
                    "Specify a directory that exists, or whose parent exists and is writable.",
                    e);
        }
    }

    private void remove(List<BackupFile> files) {
        for (BackupFile file : files) {
            try {
                Files.deleteIfExists(file.path());
                mesh.streams().err().println("removed " + file.path());
            } catch (IOException e) {
                throw RegistryException.of(
                        ErrorCode.INVALID_REQUEST,
                        "cannot remove the old backup " + FileErrors.describe(e),
                        "The new backup was saved. Check the permissions of the backup directory.",
                        e);
            }
        }
    }

    @IgnoredOptions({"--context", "--timeout", "--consistency", "--node", "--transport", "--verbose"})
    @Command(description = "Lists the restorable backups and their revisions, and warns about all others.")
    int list(@Parameters(paramLabel = "FILE|DIR") Path source) {
        try (BackupFolder folder = open(source)) {
            List<BackupFile> restorableFiles = new ArrayList<>();
            for (SavedHistory history : folder.histories().reversed()) {
                for (BackupFile file : history.files()) {
                    if (!history.isRestorable(file)) {
                        warn(RestorePointSelector.describeProblem(file));
                        // Restorable files are listed, except those that only record that nothing has changed.
                    } else if (!file.isUnchanged()) {
                        restorableFiles.add(file);
                    }
                }
            }
            folder.readErrors().forEach(problem -> warn(problem.detail().getMessage()));
            BackupView.print(restorableFiles, mesh.global().format(), mesh.streams());
            mesh.streams().err().println("To restore: " + folder.describeRestorable() + ".");
        }
        return 0;
    }

    @IgnoredOptions({"--context", "--timeout", "--consistency", "--node", "--transport", "--verbose"})
    @Command(
            description = "Reports the age of the newest backup and checks that it can be restored; for monitoring.",
            exitCodeListHeading = "Exit codes:%n",
            exitCodeList = {
                "0:The backup is recent enough.",
                "1:The backup is older than --max-age, or cannot be restored."
            })
    int status(
            @Parameters(paramLabel = "FILE|DIR") Path source,
            @Option(
                            names = "--max-age",
                            paramLabel = "DURATION",
                            description = "Maximum age of the newest backup. Default: 1d.")
                    @Nullable
                    String maxAge,
            @Option(names = "--without-tokens", description = ACCEPT_HELP) boolean withoutTokens) {
        Duration limit = maxAge == null ? Duration.ofDays(1) : OptionValues.duration("--max-age", maxAge);
        try (BackupFolder folder = open(source)) {
            folder.readErrors().forEach(problem -> warn(problem.detail().getMessage()));
            // The histories are sorted newest first.
            SavedHistory history = folder.histories().getFirst();
            BackupFile newestBackup = history.newest();
            if (!history.isRestorable(newestBackup)) {
                throw RegistryException.of(
                        ErrorCode.CORRUPTION,
                        RestorePointSelector.describeProblem(newestBackup),
                        "Save a new backup. The other backups hold " + folder.describeRestorable() + ".");
            }
            requireTokens(newestBackup, withoutTokens);
            Duration age = Duration.between(newestBackup.time(), Instant.now());
            printAge(newestBackup, Math.max(0, age.toSeconds()));
            boolean isInFuture = age.plus(CLOCK_SKEW_MAX).isNegative();
            if (isInFuture) {
                warn("the backup is dated " + newestBackup.time() + ", which is in the future: check the clocks");
            }
            return isInFuture || age.compareTo(limit) > 0 ? 1 : 0;
        }
    }

    private void printAge(BackupFile newestBackup, long seconds) {
        Streams streams = mesh.streams();
        if (mesh.global().format() == Format.TABLE) {
            streams.out()
                    .println(BackupView.fileName(newestBackup) + ": revision " + newestBackup.revision() + ", saved "
                            + Names.format(Durations.fromSeconds(seconds)) + " ago");
        } else {
            Struct fields = BackupView.fields(newestBackup)
                    .putFields("ageSeconds", BackupView.numberValue(seconds))
                    .build();
            BackupView.print(fields, mesh.global().format(), streams);
        }
    }

    @IgnoredOptions({"--context", "--timeout", "--consistency", "--node", "--transport", "--verbose"})
    @Command(
            description =
                    "Checks every backup, rebuilds the records, and compares them with the registry's content hash.",
            exitCodeListHeading = "Exit codes:%n",
            exitCodeList = {"0:Verification succeeded.", "1:A file is damaged, or the newest backup cannot be restored."
            })
    int verify(
            @Parameters(paramLabel = "FILE|DIR") Path source,
            @Option(names = "--without-tokens", description = ACCEPT_HELP) boolean withoutTokens) {
        try (BackupFolder folder = open(source)) {
            List<BackupCheck> checks = BackupCheck.verify(folder);
            checks.forEach(check -> BackupView.print(check, mesh.global().format(), mesh.streams()));
            folder.readErrors()
                    .forEach(problem -> mesh.streams()
                            .err()
                            .println("error: "
                                    + Visible.escapeLine(problem.detail().getMessage())));
            if (!folder.readErrors().isEmpty() || checks.stream().anyMatch(BackupCheck::isFailure)) {
                return 1;
            }
            requireTokens(folder.histories().getFirst().newest(), withoutTokens);
            return 0;
        }
    }

    /** The first format had no place for tokens. */
    private static void requireTokens(BackupFile newest, boolean withoutTokens) {
        if (!withoutTokens && newest.hasCurrentFormat() && !newest.hasTokens()) {
            throw RegistryException.precondition(
                    newest.name() + " has no hashes of tokens, so a recovery from it invalidates every token",
                    "Save backups with a credential that has mesh.admin. If that is intended, add --without-tokens.");
        }
    }

    BackupFolder open(Path source) {
        return BackupFolder.open(source, mesh.streams().in());
    }

    private void warn(String text) {
        mesh.streams().err().println("warning: " + Visible.escapeLine(text));
    }
}
