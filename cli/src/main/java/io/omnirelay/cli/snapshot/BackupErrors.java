package io.omnirelay.cli.snapshot;

import com.google.protobuf.Timestamp;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.output.Names;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The errors of reading backups and of selecting the revision to restore. */
public final class BackupErrors {
    private BackupErrors() {}

    // Reading

    static RegistryException noBackups(Path path) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "there are no backups in " + path,
                "Check the path. To create a backup there, run: omnirelay mesh backup save " + path);
    }

    static RegistryException notBackup(String name) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                name + " is not a backup",
                "Specify a file written by omnirelay mesh backup save. To load a file of records, use omnirelay"
                        + " mesh import FILE.");
    }

    static RegistryException unsupportedFormat(String name, int format, int newestFormat) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                name + " has format " + format + ", but this version of omnirelay reads only backup formats 1 to "
                        + newestFormat,
                "Use the version of omnirelay that created it, or a later one.");
    }

    static RegistryException damaged(String name, String reason) {
        return RegistryException.of(
                ErrorCode.CORRUPTION, name + " is damaged: " + reason, "Use another copy of it, or another backup.");
    }

    static RegistryException unreadable(String name, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot read " + name + ": " + FileErrors.reason(cause),
                "Check the backup's path and permissions.",
                cause);
    }

    static RegistryException contentHashMismatch(BackupFile file, long revision) {
        return RegistryException.of(
                ErrorCode.CORRUPTION,
                "the records of " + file.name() + " do not match the content hash that the registry reported at"
                        + " revision " + revision,
                "Save a new backup with a credential that can read all records, using the same version"
                        + " of omnirelay as the nodes.");
    }

    // Selecting a revision

    static RegistryException unknownHistory(@Nullable String historyId, BackupFolder folder) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--history: no backup has the history ID " + historyId,
                "Specify one of "
                        + folder.histories().stream().map(SavedHistory::id).collect(Collectors.joining(", ")) + ".");
    }

    static RegistryException notRestorable(SavedHistory history, BackupFolder folder, int historyCount) {
        return RegistryException.of(
                history.newest().isIntact() ? ErrorCode.INVALID_REQUEST : ErrorCode.CORRUPTION,
                RestorePointSelector.describeProblem(history.newest()),
                folder.isDirectory()
                        ? "The backups hold " + folder.describeRestorable()
                                + (historyCount > 1 ? ". Select another series of backups with --history." : ".")
                        : "Specify the directory that contains this file and the earlier backups.");
    }

    static RegistryException revisionNotSaved(long revision, BackupFolder folder) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the backups do not hold revision " + revision,
                "They hold " + folder.describeRestorable() + ". To list them, use: omnirelay mesh backup list DIR");
    }

    static RegistryException ambiguousRevision(long revision, List<RestorePoint> points) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "revision " + revision + " is ambiguous: it has different records in the backup histories "
                        + points.stream().map(point -> point.history().id()).collect(Collectors.joining(", ")),
                "Choose one with --history. To see when each was saved, use: omnirelay mesh backup list DIR");
    }

    static RegistryException timeNotCovered(Timestamp time, BackupFolder folder) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "no backup covers " + Names.format(time) + ": the backups begin after that time, or have a gap there",
                "They hold " + folder.describeRestorable()
                        + ". To see their times, use: omnirelay mesh backup list DIR");
    }

    public static RegistryException tokensNotReadable() {
        return RegistryException.of(
                ErrorCode.FORBIDDEN,
                "no backup was saved, because this credential may not read the hashes of tokens, and a recovery without them invalidates every token",
                "Use a credential with mesh.admin, or add --without-tokens.");
    }

    public static RegistryException losesTokens(Path target) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                "no backup was saved, because " + target
                        + " holds a backup with tokens, which one without them must not replace",
                "Specify another file or directory.");
    }

    public static RegistryException ofAnotherQuorum(Path file) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                file + " was not replaced, because it is a backup of another quorum",
                "Specify another file, or delete this one first.");
    }

    public static RegistryException lacksTokens(BackupFile file) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                file.name() + " has no hashes of tokens, so a recovery from it invalidates every token",
                "Save backups with a credential that has mesh.admin. If that is intended, add --without-tokens.");
    }

    static RegistryException noBackupSince(Timestamp time, BackupFile newest) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "nothing was restored, because the newest backup is from "
                        + Names.format(newest.header().getTime()) + ", and lacks the changes from then until "
                        + Names.format(time),
                "Add them with `omnirelay mesh backup save DIR`, and repeat the command. To go back further instead, specify --revision "
                        + newest.revision() + ".");
    }

    public static RegistryException newestNotRestorable(RestorePoint older) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "nothing was restored, because the newest backup cannot be used",
                "To restore the older one from " + Names.format(older.time()) + ", specify --revision "
                        + older.revision() + ".");
    }

    public static RegistryException formerFileExists(Path file) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                "nothing was restored, because " + file + " already exists",
                "Specify a new file with --former.");
    }
}
