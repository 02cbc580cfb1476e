package io.meshkit.raft.identity;

import io.meshkit.raft.log.HighWaterMark;
import io.meshkit.storage.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Records that a member's data is corrupted, and moves the damaged data aside so that the member can rejoin empty. It manages these entries of the data directory:
 *
 * <pre>
 * corrupted        describes the damage; the member does not use its data while this file exists
 * recheck          the repair has not begun, so the next start examines the data again
 * damaged/TIME/    the data directory as it was when damage was found at that time
 * </pre>
 *
 * <p>Only the newest copy keeps its log and store. The directories of older copies remain, to show how often the disk has failed.
 */
public final class DamagedCopies {
    private static final String MARKER_FILE = "corrupted";
    private static final String RECHECK_FILE = "recheck";
    private static final String COPIES_DIRECTORY = "damaged";

    /**
     * The marker file's name inside a copy. It is renamed because a directory with a marker is never used, and the copy
     * must be usable for a disaster recovery.
     */
    private static final String REASON_FILE = "reason";

    /** The directories with the log and the store. */
    private static final List<String> DATA_DIRECTORIES = List.of("raft", "db");

    /** The files that record the members' starts, and how far the log was applied. */
    private static final List<String> METADATA_FILES =
            List.of("starts", "known-starts", "applying", HighWaterMark.FILE);

    private static final DateTimeFormatter COPY_NAME_FORMAT =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final Path directory;

    public DamagedCopies(Path directory) {
        this.directory = directory;
    }

    private Path marker() {
        return directory.resolve(MARKER_FILE);
    }

    /** The directory that holds the copies. */
    public Path location() {
        return directory.resolve(COPIES_DIRECTORY);
    }

    /** Durably writes the description to the marker file, unless that file already exists. */
    public void recordDamage(String description) throws IOException {
        if (!Files.exists(marker())) {
            DurableFiles.replace(directory.resolve(RECHECK_FILE), "");
            DurableFiles.replace(marker(), description + "\n");
        }
    }

    /** Makes the recorded damage final. Must be called before the member asks to leave the Raft configuration. */
    public void confirmDamage() throws IOException {
        if (Files.deleteIfExists(directory.resolve(RECHECK_FILE))) {
            DurableFiles.sync(directory);
        }
    }

    /** Forgets damage whose repair has not begun, because an operator may have put the missing files back. */
    void forgetUnconfirmedDamage() throws IOException {
        if (Files.exists(directory.resolve(RECHECK_FILE))) {
            Files.deleteIfExists(marker());
            Files.delete(directory.resolve(RECHECK_FILE));
        }
    }

    /** Returns the description of the recorded damage, if it has not been repaired yet. */
    public Optional<String> recordedDamage() throws IOException {
        return Files.exists(marker())
                ? Optional.of(new String(Files.readAllBytes(marker()), StandardCharsets.UTF_8).strip())
                : Optional.empty();
    }

    /** Returns the time at which the damage of each copy was detected, oldest first. */
    public List<Instant> detectionTimes() throws IOException {
        List<Instant> times = new ArrayList<>();
        for (Path copyDirectory : DurableFiles.list(location())) {
            timeOf(copyDirectory).ifPresent(times::add);
        }
        return times;
    }

    /** Returns the number of earlier copies made within the period before the currently recorded damage. */
    public long countWithin(Duration period) throws IOException {
        Instant detectionTime = detectedAt();
        return detectionTimes().stream()
                .filter(time -> time.isBefore(detectionTime) && time.isAfter(detectionTime.minus(period)))
                .count();
    }

    /** Returns the additional disk space that a repair needs: room for the data, less the older copy that it deletes. */
    public long bytesNeededForRepair() {
        return Math.max(
                0,
                DATA_DIRECTORIES.stream()
                                .mapToLong(name -> size(directory.resolve(name).toFile()))
                                .sum()
                        - size(location().toFile()));
    }

    /** Uses {@link File}, for which a file that a running member has just deleted is empty rather than an error. */
    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(DamagedCopies::size).sum();
    }

    /**
     * Creates the copy's directory and saves the member's {@code identity} file in it, before the member is reset and
     * overwrites that file. Idempotent.
     *
     * @param isComplete whether the member had all its data. If so, the logs and stores of older copies are deleted;
     *     otherwise they may be more useful than this one and are retained
     */
    void beginMoveAside(boolean isComplete) throws IOException {
        Path copyDirectory = currentCopyDirectory();
        DurableFiles.createDirectory(location());
        DurableFiles.createDirectory(copyDirectory);
        Path identity = directory.resolve(Identity.FILE);
        if (Files.exists(identity) && !Files.exists(copyDirectory.resolve(Identity.FILE))) {
            DurableFiles.replace(copyDirectory.resolve(Identity.FILE), Files.readAllBytes(identity));
        }
        for (Path olderCopy : DurableFiles.list(location())) {
            if (isComplete
                    && !olderCopy.equals(copyDirectory)
                    && timeOf(olderCopy).isPresent()) {
                for (String name : DATA_DIRECTORIES) {
                    DurableFiles.deleteTree(olderCopy.resolve(name));
                }
            }
        }
    }

    /** Moves the data into the copy. The marker moves last, so that a restart after a crash repeats this step. */
    void finishMoveAside() throws IOException {
        Path copyDirectory = currentCopyDirectory();
        for (List<String> names : List.of(DATA_DIRECTORIES, METADATA_FILES)) {
            for (String name : names) {
                if (Files.exists(directory.resolve(name))) {
                    DurableFiles.rename(directory.resolve(name), copyDirectory.resolve(name));
                }
            }
        }
        DurableFiles.rename(marker(), copyDirectory.resolve(REASON_FILE));
    }

    private Path currentCopyDirectory() throws IOException {
        return location().resolve(COPY_NAME_FORMAT.format(detectedAt()));
    }

    private Instant detectedAt() throws IOException {
        return Instant.ofEpochMilli(Files.getLastModifiedTime(marker()).toMillis());
    }

    private static Optional<Instant> timeOf(Path copyDirectory) {
        try {
            return Optional.of(
                    COPY_NAME_FORMAT.parse(copyDirectory.getFileName().toString(), Instant::from));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
