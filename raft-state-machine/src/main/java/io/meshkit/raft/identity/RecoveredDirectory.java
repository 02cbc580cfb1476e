package io.meshkit.raft.identity;

import io.meshkit.raft.Incarnations;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.StartupException;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guards against mixing data from before and after a disaster recovery ({@code omnirelay quorum recover}), which writes
 * new data directories for the operator to unpack on each node.
 *
 * <p>The old and the recovered quorum have the same cluster id, member names and file names, so unpacking one directory
 * over the other leaves a mixture. A recovery therefore lists the files that it wrote in a {@link RecoveryManifest}.
 * The first start verifies them, moves all other data aside, and renames the list to {@code recovered-at-INDEX}. That
 * marker survives if old files are later copied over the directory, which lets a later start detect them.
 */
public final class RecoveredDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveredDirectory.class);

    private static final String MARKER_PREFIX = "recovered-at-";
    private static final Pattern MARKER = Pattern.compile(MARKER_PREFIX + "(\\d{1,18})");

    /** Matches the entries of the data directory that belong to the replica. Others are left alone. */
    private static final Pattern DATA_ENTRY_NAME = Pattern.compile(
            "identity|starts|known-starts|spare|high-water-mark|raft|db|applying|corrupted|skip-entry-\\d+|"
                    + MARKER.pattern());

    private static final String MIXED_FILES_HINT =
            "Move the directory away. If the recovered quorum is serving, start this node with an empty one, and it"
                    + " copies the data from the other members. Otherwise unpack this node's recovered files again.";

    private RecoveredDirectory() {}

    /**
     * Writes the start history and the manifest into a directory that a recovery has filled.
     *
     * @param index the log index at which the recovered quorum begins; above every index of the former quorum
     */
    public static void seal(ReplicaConfig config, long index, Collection<NodeId> members) throws IOException {
        Path directory = config.directory();
        // A start history is the record of a member's starts, which members compare to detect outdated directories.
        // Restart this member's and the others' at this index, so that any directory from before the recovery is
        // rejected.
        StartsFile.writeHistory(directory, Incarnations.empty(index));
        KnownIncarnations.read(directory)
                .recordReset(
                        index,
                        members.stream().filter(id -> !id.equals(config.self())).toList());
        RecoveryManifest.forFiles(index, directory, dataFiles(directory)).write(directory);
    }

    /**
     * Must be called before anything else reads the directory. At the first start after a recovery, moves the former
     * member's files to {@code before-recovery-INDEX}. Safe to repeat after a crash.
     *
     * @throws StartupException if old and recovered files cannot be separated; then nothing has changed
     */
    public static void prepare(ReplicaConfig config) throws StartupException {
        Path directory = config.directory();
        try {
            if (!RecoveryManifest.existsIn(directory)
                    && recoveryMarkerIndexes(directory).isEmpty()) {
                return;
            }
            try (FileChannel lock = DataDirectory.lock(directory)) {
                if (RecoveryManifest.existsIn(directory)) {
                    setLeftoversAside(directory);
                } else if (DataDirectory.isNew(config)) {
                    // The directory has been emptied since the recovery, so the markers are obsolete.
                    for (long index : recoveryMarkerIndexes(directory)) {
                        Files.delete(directory.resolve(MARKER_PREFIX + index));
                    }
                } else if (hasPreRecoveryStartHistory(directory)) {
                    throw new StartupException(
                            mixedFiles(directory) + ": the old files were copied over the recovered ones",
                            MIXED_FILES_HINT);
                }
            }
        } catch (IOException e) {
            throw new StartupException(
                    "the recovered files in " + directory + " cannot be used: " + e,
                    "Check the disk and the directory's owner.",
                    e);
        }
    }

    /** Throws if the directory mixes files from before and after a recovery. Changes nothing. */
    public static void requireUnmixed(Path directory) throws StartupException, IOException {
        if (RecoveryManifest.existsIn(directory)
                ? !leftovers(directory, verifiedManifest(directory)).isEmpty()
                : hasPreRecoveryStartHistory(directory)) {
            throw new StartupException(
                    mixedFiles(directory), "Recover from another member's directory or from a backup.");
        }
    }

    private static void setLeftoversAside(Path directory) throws StartupException, IOException {
        RecoveryManifest manifest = verifiedManifest(directory);
        List<Path> leftovers = leftovers(directory, manifest);
        boolean hasLog = leftovers.stream()
                .anyMatch(file -> file.getFileName().toString().startsWith("log_"));
        if (hasLog && recoveryMarkerIndexes(directory).stream().anyMatch(index -> index >= manifest.index())) {
            // The directory has a Raft log, and this recovery or a later one has already been started in it. If a
            // majority went back to the recovered files, the quorum would lose writes and repeat fencing tokens.
            throw new StartupException(
                    "the files of a recovery were unpacked over newer data in " + directory
                            + ": this node has already run since that recovery",
                    "Move the directory away and start this node with an empty one, so that it copies the data from the"
                            + " other members. If this happened on a majority of the members, run omnirelay quorum"
                            + " recover --from DIR again instead.");
        }
        Path leftoversDirectory = directory.resolve("before-recovery-" + manifest.index());
        for (int attempt = 2; Files.exists(leftoversDirectory); attempt++) {
            leftoversDirectory = directory.resolve("before-recovery-" + manifest.index() + "-" + attempt);
        }
        for (Path file : leftovers) {
            move(file, leftoversDirectory.resolve(directory.relativize(file)));
        }
        if (!leftovers.isEmpty()) {
            DurableFiles.syncTree(leftoversDirectory);
            LOG.warn(
                    "The recovered files were unpacked over a former member's data directory. Its"
                            + " remaining {} files"
                            + " were moved to {}, which you can delete",
                    leftovers.size(),
                    leftoversDirectory);
        }
        DurableFiles.rename(
                directory.resolve(RecoveryManifest.FILE), directory.resolve(MARKER_PREFIX + manifest.index()));
    }

    private static void move(Path from, Path to) throws IOException {
        Files.createDirectories(DurableFiles.parentOf(to));
        // Not an atomic rename, because the log or the store may be on a file system of its own.
        Files.move(from, to);
        DurableFiles.sync(DurableFiles.parentOf(from));
    }

    private static RecoveryManifest verifiedManifest(Path directory) throws StartupException, IOException {
        try {
            RecoveryManifest manifest = RecoveryManifest.read(directory);
            manifest.verify(directory);
            return manifest;
        } catch (CorruptionException e) {
            throw new StartupException(
                    e.getMessage()
                            + "; the recovered files were damaged, or files from before the recovery were copied over"
                            + " them",
                    MIXED_FILES_HINT);
        }
    }

    private static List<Path> leftovers(Path directory, RecoveryManifest manifest) throws IOException {
        return dataFiles(directory).stream()
                .filter(file -> !manifest.contains(directory.relativize(file)))
                .toList();
    }

    /** Returns true if the start history (the file {@code starts}) predates one of the directory's recoveries. */
    private static boolean hasPreRecoveryStartHistory(Path directory) throws IOException {
        try {
            Incarnations startHistory = StartsFile.readHistory(directory);
            return startHistory.count() > 0
                    && recoveryMarkerIndexes(directory).stream().anyMatch(index -> index > startHistory.removalIndex());
        } catch (CorruptionException e) {
            // A corrupted start history is not a sign of mixed files. The replica reports it when it reads the file.
            return false;
        }
    }

    private static List<Long> recoveryMarkerIndexes(Path directory) throws IOException {
        return DurableFiles.list(directory).stream()
                .map(entry -> MARKER.matcher(entry.getFileName().toString()))
                .filter(Matcher::matches)
                .map(marker -> Long.parseLong(marker.group(1)))
                .toList();
    }

    private static List<Path> dataFiles(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path entry : DurableFiles.list(directory)) {
            if (DATA_ENTRY_NAME.matcher(entry.getFileName().toString()).matches()) {
                addFiles(entry, files);
            }
        }
        return files;
    }

    private static void addFiles(Path entry, List<Path> files) throws IOException {
        // Skip Ratis's lock file, which disappears when the process ends, and the file system's own lost+found.
        if (entry.endsWith("in_use.lock") || entry.endsWith("lost+found")) {
            return;
        }
        if (Files.isRegularFile(entry)) {
            files.add(entry);
        }
        for (Path child : DurableFiles.list(entry)) {
            addFiles(child, files);
        }
    }

    private static String mixedFiles(Path directory) {
        return "the data directory " + directory + " mixes files from before and after a recovery";
    }
}
