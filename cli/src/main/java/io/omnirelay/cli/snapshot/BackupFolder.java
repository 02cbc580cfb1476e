package io.omnirelay.cli.snapshot;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.BackupHeader;
import io.omnirelay.internal.files.TemporaryFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The backup files in a directory, or a single file or stream, grouped by <em>history</em>: a series of full and
 * incremental backups of one unbroken sequence of registry revisions. It also names new files and finds obsolete ones.
 * Files that are not named like backups are ignored. Not thread-safe.
 */
public final class BackupFolder implements AutoCloseable {
    /** The file name that stands for standard input or standard output. */
    public static final Path STANDARD_STREAM = Path.of("-");

    /** The names of full backups, incremental ones ("more"), and markers that nothing has changed. */
    private static final Pattern FILE_NAME =
            Pattern.compile("mesh-\\d{16}(-\\d+)?-(full|more)\\.backup|mesh-[0-9a-f]+\\.unchanged");

    private final List<SavedHistory> histories;
    private final List<RegistryException> readErrors;
    private final boolean isDirectory;
    private final @Nullable Path temporaryCopy;

    private BackupFolder(
            List<BackupFile> files,
            List<RegistryException> readErrors,
            boolean isDirectory,
            @Nullable Path temporaryCopy) {
        this.histories = files.stream()
                .collect(Collectors.groupingBy(file -> file.header().getHistoryId(), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(SavedHistory::new)
                .sorted(Comparator.comparingLong(
                        history -> -history.newest().header().getSequence()))
                .toList();
        this.readErrors = readErrors;
        this.isDirectory = isDirectory;
        this.temporaryCopy = temporaryCopy;
    }

    /**
     * Opens the backups in a directory, a file or a pipe.
     *
     * @param standardInput the stream to read if the path is {@link #STANDARD_STREAM}
     * @throws RegistryException INVALID_REQUEST if there is no backup; CORRUPTION if the only one is damaged
     */
    public static BackupFolder open(Path path, InputStream standardInput) {
        if (path.equals(STANDARD_STREAM)) {
            return spoolToTemporaryFile("standard input", standardInput);
        }
        if (Files.isDirectory(path)) {
            BackupFolder folder = scanDirectory(path);
            if (folder.histories.isEmpty()) {
                throw folder.isEmpty()
                        ? RegistryException.invalid(
                                "there are no backups in " + path,
                                "Check the path. To create a backup there, run: omnirelay mesh backup save " + path)
                        : folder.readErrors.getFirst();
            }
            return folder;
        }
        if (Files.isRegularFile(path)) {
            return ofIntact(BackupFile.open(path), null);
        }
        try (InputStream in = Files.newInputStream(path)) {
            return spoolToTemporaryFile(path.toString(), in);
        } catch (IOException e) {
            throw BackupErrors.unreadable(path.toString(), e);
        }
    }

    /** Copies a stream to a private temporary file, because a backup is read several times and a pipe only once. */
    private static BackupFolder spoolToTemporaryFile(String name, InputStream in) {
        try (TemporaryFile temporaryCopy = TemporaryFile.inSystemDirectory("omnirelay-", ".backup")) {
            temporaryCopy.path().toFile().deleteOnExit();
            in.transferTo(temporaryCopy.output());
            BackupFolder folder = ofIntact(BackupFile.open(temporaryCopy.path(), name), temporaryCopy.path());
            temporaryCopy.keep();
            return folder;
        } catch (IOException e) {
            throw BackupErrors.unreadable(name, e);
        }
    }

    private static BackupFolder ofIntact(BackupFile file, @Nullable Path temporaryCopy) {
        if (!file.isIntact()) {
            throw file.damage().orElseThrow();
        }
        return new BackupFolder(List.of(file), List.of(), false, temporaryCopy);
    }

    /** Returns a history that consists of only this file. */
    public static SavedHistory singleFileHistory(BackupFile file) {
        return new SavedHistory(List.of(file));
    }

    /** Scans a directory for backups. Unlike {@link #open}, it accepts one without any. */
    public static BackupFolder scanDirectory(Path directory) {
        List<BackupFile> files = new ArrayList<>();
        List<RegistryException> readErrors = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path file : entries.sorted().toList()) {
                try {
                    if (FILE_NAME.matcher(file.getFileName().toString()).matches()) {
                        files.add(BackupFile.open(file));
                    }
                } catch (RegistryException e) {
                    readErrors.add(e);
                }
            }
        } catch (IOException e) {
            throw BackupErrors.unreadable(directory.toString(), e);
        }
        return new BackupFolder(files, readErrors, true, null);
    }

    /**
     * Returns the path for a new backup. It is numbered if the name is taken; only the "unchanged" marker is
     * overwritten.
     */
    public static Path pathForNewFile(Path directory, BackupFile file) {
        BackupHeader header = file.header();
        if (file.isUnchanged()) {
            return directory.resolve("mesh-" + header.getHistoryId() + ".unchanged");
        }
        for (int number = 1; ; number++) {
            Path path = directory.resolve(String.format(
                    Locale.ROOT,
                    "mesh-%016d%s-%s.backup",
                    header.getRevision(),
                    number == 1 ? "" : "-" + number,
                    header.getFull() ? "full" : "more"));
            if (!Files.exists(path)) {
                return path;
            }
        }
    }

    /** Returns true if there is no backup, not even a damaged one. */
    public boolean isEmpty() {
        return histories.isEmpty() && readErrors.isEmpty();
    }

    public boolean isDirectory() {
        return isDirectory;
    }

    /** Returns the histories, the most recently saved first. */
    public List<SavedHistory> histories() {
        return histories;
    }

    /** Returns the errors for files that are named like backups but have no readable header. */
    public List<RegistryException> readErrors() {
        return readErrors;
    }

    /** Returns the sequence number of the most recently saved file, or 0 if there is none. */
    public long lastSequence() {
        return histories.isEmpty() ? 0 : histories.getFirst().newest().header().getSequence();
    }

    /**
     * Returns the files that are not needed to restore any time since the cutoff. Each history keeps its newest
     * restorable revision.
     *
     * @param currentHistoryId the history that is still being extended, or null if unknown. If given, any other history
     *     is entirely obsolete once its newest file is older than the cutoff
     */
    public List<BackupFile> obsoleteFiles(Instant cutoff, @Nullable String currentHistoryId) {
        List<BackupFile> obsolete = new ArrayList<>();
        for (SavedHistory history : histories) {
            boolean hasEnded = currentHistoryId != null
                    && !history.id().equals(currentHistoryId)
                    && history.newest().time().isBefore(cutoff);
            obsolete.addAll(hasEnded ? history.files() : history.obsoleteFiles(cutoff));
        }
        return obsolete;
    }

    /** Describes the restorable revisions for a message. */
    public String describeRestorable() {
        List<String> texts = new ArrayList<>();
        for (SavedHistory history : histories) {
            String revisionsText = history.describeRestorable();
            if (!revisionsText.isEmpty()) {
                texts.add(histories.size() == 1 ? revisionsText : revisionsText + " of history " + history.id());
            }
        }
        return texts.isEmpty() ? "no revision that can be restored" : String.join("; ", texts);
    }

    @Override
    public void close() {
        if (temporaryCopy != null) {
            var unused = temporaryCopy.toFile().delete();
        }
    }
}
