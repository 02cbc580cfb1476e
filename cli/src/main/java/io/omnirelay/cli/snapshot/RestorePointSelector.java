package io.omnirelay.cli.snapshot;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.output.Names;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Selects the {@link RestorePoint} for a restore or recovery from a folder of backups: the newest, or the one at a
 * given revision or time. A <em>history</em> is a series of full and incremental backup files that continue one
 * another. The folder may hold several unrelated histories; those of the quorum (registry cluster) that is being
 * restored are preferred. Damaged or skipped files are reported as warnings.
 */
public final class RestorePointSelector {
    private static final long NO_REVISION = 0;
    private final BackupFolder folder;
    private final List<SavedHistory> histories;
    private final Consumer<String> notes;

    /**
     * @param historyId the only history to consider, or null for all
     * @param clusterId the id of the quorum that is being restored; its own histories are preferred
     * @param notes receives warnings and notes for the user
     * @throws RegistryException INVALID_REQUEST if the folder has no such history
     */
    public RestorePointSelector(
            BackupFolder folder, @Nullable String historyId, String clusterId, Consumer<String> notes) {
        this.folder = folder;
        this.notes = notes;
        this.histories = folder.histories().stream()
                .filter(history -> historyId == null || history.id().equals(historyId))
                .sorted(Comparator.comparing(history -> !history.clusterId().equals(clusterId)))
                .toList();
        if (histories.isEmpty()) {
            throw RegistryException.invalid(
                    "--history: no backup has the history ID " + historyId,
                    "Specify one of "
                            + folder.histories().stream().map(SavedHistory::id).collect(Collectors.joining(", "))
                            + ".");
        }
        folder.readErrors()
                .forEach(problem -> notes.accept("warning: " + problem.detail().getMessage()));
    }

    /** Explains why the file's revision cannot be restored. */
    public static String describeProblem(BackupFile file) {
        return file.damage()
                .map(damage -> damage.detail().getMessage())
                .orElse(file.name()
                        + " cannot be restored: an earlier backup that it depends on is missing or damaged");
    }

    /** Returns the newest restorable revision of the preferred history. It never falls back to another history. */
    public RestorePoint newest() {
        SavedHistory history = histories.getFirst();
        Optional<BackupFile> newest = history.newestRestorable();
        if (newest.isEmpty()) {
            throw RegistryException.of(
                    history.newest().isIntact() ? ErrorCode.INVALID_REQUEST : ErrorCode.CORRUPTION,
                    describeProblem(history.newest()),
                    folder.isDirectory()
                            ? "The backups hold " + folder.describeRestorable()
                                    + (histories.size() > 1
                                            ? ". Select another series of backups with --history."
                                            : ".")
                            : "Specify the directory that contains this file and the earlier backups.");
        }
        List<BackupFile> files = history.files();
        files.subList(files.indexOf(newest.get()) + 1, files.size())
                .forEach(skippedFile -> notes.accept("warning: " + describeProblem(skippedFile)));
        if (histories.size() > 1) {
            notes.accept("note: using backup history " + history.id() + ", one of " + histories.size()
                    + " in the directory; omnirelay mesh backup list shows them, and --history chooses another");
        }
        return history.restorePoint(newest.get(), newest.get().revision()).orElseThrow();
    }

    /**
     * Returns the point at a revision.
     *
     * @throws RegistryException INVALID_REQUEST if no history has it, or the histories that have it disagree
     */
    public RestorePoint pointAt(long revision) {
        List<RestorePoint> points = histories.stream()
                .flatMap(history -> history.restorePoint(revision).stream())
                .toList();
        if (points.isEmpty()) {
            throw RegistryException.invalid(
                    "the backups do not hold revision " + revision,
                    "They hold " + folder.describeRestorable() + ". To list them, use: omnirelay mesh backup list DIR");
        }
        RestorePoint firstPoint = points.getFirst();
        if (points.stream().skip(1).anyMatch(other -> !other.digest().equals(firstPoint.digest()))) {
            throw RegistryException.invalid(
                    "revision " + revision + " is ambiguous: it has different records in the backup histories "
                            + points.stream().map(point -> point.history().id()).collect(Collectors.joining(", ")),
                    "Choose one with --history. To see when each was saved, use: omnirelay mesh backup list DIR");
        }
        return firstPoint;
    }

    /**
     * Returns the revision that was current at that time, found in the first backup saved afterwards.
     *
     * @throws RegistryException if the preferred quorum has no later backup, or none covers the time
     */
    public RestorePoint pointAt(Timestamp time) {
        String preferredClusterId = histories.getFirst().clusterId();
        List<Candidate> laterBackups = histories.stream()
                .flatMap(history -> history.files().stream().map(file -> new Candidate(history, file)))
                .filter(backup -> Timestamps.compare(backup.file().header().getTime(), time) >= 0)
                .sorted(Comparator.comparing((Candidate backup) ->
                                !backup.history().clusterId().equals(preferredClusterId))
                        .thenComparing(backup -> backup.file().time()))
                .toList();
        if (laterBackups.stream()
                .noneMatch(backup -> backup.history().clusterId().equals(preferredClusterId))) {
            throw RegistryException.precondition(
                    "nothing was restored, because the newest backup is from "
                            + Names.format(
                                    histories.getFirst().newest().header().getTime())
                            + ", and lacks the changes from then until "
                            + Names.format(time),
                    "Add them with `omnirelay mesh backup save DIR`, and repeat the command. To go back further"
                            + " instead, specify --revision "
                            + histories.getFirst().newest().revision() + ".");
        }
        for (Candidate candidate : laterBackups) {
            Optional<RestorePoint> point = candidate.pointAt(time);
            if (point.isPresent()) {
                return point.get();
            }
        }
        throw RegistryException.invalid(
                "no backup covers " + Names.format(time) + ": the backups begin after that time, or have a gap there",
                "They hold " + folder.describeRestorable()
                        + ". To see their times, use: omnirelay mesh backup list DIR");
    }

    private record Candidate(SavedHistory history, BackupFile file) {
        /** Returns the point at the last revision in this file that is not newer than the time, if it is restorable. */
        Optional<RestorePoint> pointAt(Timestamp time) {
            if (!file.isIntact()) {
                return Optional.empty();
            }
            // The file's entries begin after the revision historyAfter. If all of them are newer than the time, that
            // revision is the result, provided that the preceding backup was saved by then.
            long[] lastRevision = {
                history.startsBefore(file, time) ? file.header().getHistoryAfter() : NO_REVISION
            };
            file.readEntries(entry -> {
                if (Timestamps.compare(entry.getTime(), time) <= 0) {
                    lastRevision[0] = entry.getRevision();
                }
            });
            return history.restorePoint(file, lastRevision[0]);
        }
    }
}
