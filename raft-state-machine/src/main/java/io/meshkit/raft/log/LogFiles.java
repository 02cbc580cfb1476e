package io.meshkit.raft.log;

import io.meshkit.domain.LogPosition;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.StartupException;
import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs Ratis's log files at startup, before Ratis reads them, so that there is no gap between the last entry applied
 * to the store (the state machine's database) and the log.
 *
 * <p>A crash can leave two states that would otherwise prevent every later start. The last entry may be incomplete; it
 * was never acknowledged, so it is truncated. Or a store fetched from another member may be ahead of the log; the log
 * is then redundant and is removed.
 *
 * <p>Damaged entries are removed if they are already in the store. Any other inconsistency may mean that
 * acknowledged entries are lost, so startup fails.
 */
public final class LogFiles {
    /** The name of the directory in which Ratis keeps the files. */
    static final String DIRECTORY = "current";

    private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);

    private final Path directory;
    private final Path storeDirectory;
    private final LogPosition appliedPosition;
    private final List<SegmentFile> files;

    private LogFiles(Path directory, Path storeDirectory, LogPosition appliedPosition) throws IOException {
        this.directory = directory;
        this.storeDirectory = storeDirectory;
        this.appliedPosition = appliedPosition;
        this.files = SegmentFile.list(directory);
    }

    /**
     * Repairs what can be repaired without losing anything that this member has acknowledged.
     *
     * @param directory where Ratis keeps the log
     * @param storeDirectory     the open store's directory, for messages
     * @param appliedPosition   the store's durable position
     * @param committedIndex the {@link HighWaterMark}, which the log or the store must reach; -1 if it is unknown
     * @throws StartupException if the log is damaged, has lost its end, or begins after the store's position
     */
    public static void repair(Path directory, Path storeDirectory, LogPosition appliedPosition, long committedIndex)
            throws StartupException, IOException {
        new LogFiles(directory, storeDirectory, appliedPosition).repair(committedIndex);
    }

    /** Returns the directory in which Ratis stores the log, the vote and the membership. */
    public static Path directory(ReplicaConfig config) {
        return directory(config.directory(), config.clusterId());
    }

    public static Path directory(Path dataDirectory, UUID clusterId) {
        return ReplicaConfig.raftDirectory(dataDirectory)
                .resolve(clusterId.toString())
                .resolve(DIRECTORY);
    }

    public interface Reader {
        void read(LogEntryProto entry) throws IOException;
    }

    /**
     * Reads the entries that follow a position, whether they are committed or not, up to the first that is missing or
     * damaged. Changes nothing.
     *
     * @return the index of the last entry that was read, or else that of the position
     */
    public static long readIntactEntries(Path directory, LogPosition after, Reader reader) throws IOException {
        long lastIndex = after.index();
        for (SegmentFile file : SegmentFile.list(directory)) {
            if (file.firstIndex() > lastIndex + 1 || (!file.isOpen() && file.lastIndex() < after.index())) {
                continue;
            }
            for (LogEntryProto entry : SegmentEntries.read(file).parseAll()) {
                if (entry.getIndex() == after.index() && entry.getTerm() != after.term()) {
                    // The store was fetched from another member, and this log does not continue it.
                    return lastIndex;
                }
                if (entry.getIndex() == lastIndex + 1) {
                    reader.read(entry);
                    lastIndex++;
                }
            }
        }
        return lastIndex;
    }

    private void repair(long committedIndex) throws StartupException, IOException {
        if (committedIndex > appliedPosition.index()) {
            dropDamagedAppliedEntries();
        }
        SegmentEntries newestEntries = newestEntries();
        long intactIndex = Math.max(appliedPosition.index(), newestEntries == null ? -1 : newestEntries.next() - 1);
        if (intactIndex < committedIndex) {
            throw StartupException.corrupted(
                    newestEntries != null && files.getLast().isOpen()
                            ? files.getLast().path()
                            : directory,
                    (intactIndex < 0
                                    ? "the Raft log is missing or unreadable"
                                    : "the Raft log is intact only up to entry " + intactIndex)
                            + ", but this member had committed entry " + committedIndex);
        }
        if (newestEntries == null) {
            return;
        }
        ensureContiguous();
        if (!repairEnd(newestEntries)) {
            return;
        }
        verifyOlderFiles();
        long firstIndex = files.getFirst().firstIndex();
        // next() is the index after a file's last complete entry.
        long lastIndex = newestEntries.next() - 1;
        if (firstIndex > appliedPosition.index() + 1) {
            throw StartupException.corrupted(
                    storeDirectory,
                    "the Raft log begins at index " + firstIndex + ", but the store ends at " + appliedPosition.index()
                            + ": entries are missing");
        }
        // Remove a log that ends before the store's position, or has another term there: the store is newer.
        if (lastIndex < appliedPosition.index()) {
            removeAll("the log ends at index " + lastIndex);
        } else if (firstIndex <= appliedPosition.index()) {
            OptionalLong term = termAtAppliedIndex(newestEntries);
            if (term.isPresent() && term.getAsLong() != appliedPosition.term()) {
                removeAll("the entry at the last applied index has the conflicting term " + term.getAsLong());
            }
        }
    }

    /** If the file that holds the store's position is damaged at or before it, keeps only the entries after it. */
    private void dropDamagedAppliedEntries() throws IOException {
        long nextIndex = appliedPosition.index() + 1;
        List<SegmentFile> olderFiles = files.stream()
                .filter(file -> file.firstIndex() < nextIndex)
                .collect(Collectors.toCollection(ArrayList::new));
        if (olderFiles.isEmpty()) {
            return;
        }
        SegmentFile file = olderFiles.getLast();
        SegmentEntries entries = SegmentEntries.read(file);
        Optional<byte[]> rest = entries.next() < nextIndex ? entries.contentFrom(nextIndex) : Optional.empty();
        if (rest.isEmpty()) {
            return;
        }
        warnOfCoveredDamage(file, entries, appliedPosition.index());
        // Written under another name first, because Ratis would take the temporary file of a segment for a segment.
        Path copy = directory.resolve("salvaged-entries");
        DurableFiles.replace(copy, rest.get());
        DurableFiles.rename(copy, file.beginningAt(nextIndex).path());
        remove(olderFiles);
        files.clear();
        files.addAll(SegmentFile.list(directory));
    }

    /**
     * Removes trailing open files that hold no entry, as Ratis would, and reads the newest remaining file, if any. A
     * file with entries after a damaged part does not count as empty.
     */
    private @Nullable SegmentEntries newestEntries() throws IOException {
        while (!files.isEmpty()) {
            SegmentFile file = files.getLast();
            SegmentEntries entries = SegmentEntries.read(file);
            boolean torn = entries.hasTrailingData();
            if (!file.isOpen()
                    || entries.lastPosition() != null
                    || (torn && entries.highestIndexAfterDamage().isPresent())) {
                return entries;
            }
            if (torn) {
                warnOfTruncation(file, entries);
            }
            remove(files.subList(files.size() - 1, files.size()));
        }
        return null;
    }

    /**
     * Checks, from the newest file down, that the files are contiguous. A new file is only created once the one before
     * has been synced, so an older file that is still named as open is complete and only needs its final name.
     */
    private void ensureContiguous() throws StartupException, IOException {
        for (int i = files.size() - 2; i >= 0; i--) {
            SegmentFile file = files.get(i);
            long nextFileFirstIndex = files.get(i + 1).firstIndex();
            long lastIndex = file.isOpen() ? SegmentEntries.read(file).next() - 1 : file.lastIndex();
            if (lastIndex == nextFileFirstIndex - 1 && lastIndex >= file.firstIndex()) {
                if (file.isOpen()) {
                    files.set(i, rename(file, lastIndex));
                }
            } else if (lastIndex < nextFileFirstIndex && nextFileFirstIndex <= appliedPosition.index() + 1) {
                LOG.warn(
                        "Removing the Raft log below index {}: it has a gap there. No data is lost, because"
                                + " the store has applied the log up to {}",
                        nextFileFirstIndex,
                        appliedPosition);
                remove(files.subList(0, i + 1));
                return;
            } else {
                throw StartupException.corrupted(
                        file.path(),
                        "it ends at index " + lastIndex + ", but the next file of the log begins at "
                                + nextFileFirstIndex);
            }
        }
    }

    /** Makes the log end with a complete entry. Returns false if it removed a damaged, redundant log instead. */
    private boolean repairEnd(SegmentEntries entries) throws StartupException, IOException {
        SegmentFile file = files.getLast();
        long lastCompleteIndex = entries.next() - 1;
        // The last index that the file is known to have held: from its name if it is closed, and otherwise from the
        // entries found in it, including any after a damaged part.
        long expectedLastIndex = file.isOpen()
                ? entries.hasTrailingData()
                        ? entries.highestIndexAfterDamage().orElse(lastCompleteIndex)
                        : lastCompleteIndex
                : file.lastIndex();
        if (lastCompleteIndex < expectedLastIndex && expectedLastIndex <= appliedPosition.index()) {
            removeAll(
                    file.path() + " is damaged after index " + lastCompleteIndex + " and ends at " + expectedLastIndex);
            return false;
        }
        if (!file.isOpen()
                && lastCompleteIndex < expectedLastIndex
                && entries.lastPosition() != null
                && entries.endsExactly()) {
            // Ratis was truncating entries that another leader has replaced: it cuts the file, then renames it.
            files.set(files.size() - 1, rename(file, lastCompleteIndex));
            return true;
        }
        requireComplete(file, entries, expectedLastIndex);
        if (file.isOpen() && entries.hasTrailingData()) {
            warnOfTruncation(file, entries);
            truncate(file.path(), entries.endOffset());
        }
        return true;
    }

    /** Verifies all files but the newest, since Ratis reads them all. Removes damaged ones that the store covers. */
    private void verifyOlderFiles() throws StartupException, IOException {
        for (int i = files.size() - 2; i >= 0; i--) {
            SegmentFile file = files.get(i);
            SegmentEntries entries = SegmentEntries.read(file);
            if (entries.next() <= file.lastIndex() && file.lastIndex() <= appliedPosition.index()) {
                warnOfCoveredDamage(file, entries, file.lastIndex());
                remove(files.subList(0, i + 1));
                return;
            }
            requireComplete(file, entries, file.lastIndex());
        }
    }

    private OptionalLong termAtAppliedIndex(SegmentEntries newestEntries) throws IOException {
        for (SegmentFile file : files.subList(0, files.size() - 1)) {
            if (file.firstIndex() <= appliedPosition.index() && appliedPosition.index() <= file.lastIndex()) {
                return SegmentEntries.read(file).term(appliedPosition.index());
            }
        }
        return newestEntries.term(appliedPosition.index());
    }

    private static void requireComplete(SegmentFile file, SegmentEntries entries, long expectedLastIndex)
            throws StartupException {
        long lastCompleteIndex = entries.next() - 1;
        if (lastCompleteIndex < expectedLastIndex) {
            throw StartupException.corrupted(
                    file.path(),
                    "the Raft log is damaged at byte " + entries.endOffset() + ": entry " + (lastCompleteIndex + 1)
                            + " is invalid, but the log was complete up to entry " + expectedLastIndex
                            + ", so it may have been acknowledged");
        }
    }

    private static void warnOfCoveredDamage(SegmentFile file, SegmentEntries entries, long lastRemovedIndex) {
        LOG.warn(
                "CORRUPTION: {} is damaged at byte {}. Removing the Raft log up to index {}, which"
                        + " has already been applied. Check this disk",
                file.path(),
                entries.endOffset(),
                lastRemovedIndex);
    }

    private static void warnOfTruncation(SegmentFile file, SegmentEntries entries) {
        LOG.warn(
                "Truncating {} at byte {}, after index {}: the entry there is incomplete, which is"
                        + " expected after a crash during a write. No action is needed",
                file.path(),
                entries.endOffset(),
                entries.next() - 1);
    }

    private void removeAll(String reason) throws IOException {
        LOG.warn(
                "Removing the Raft log in {}: {}, and the store has applied entries up to {}. No data is lost",
                directory,
                reason,
                appliedPosition);
        remove(files);
    }

    /** Deletes the newest first, so that a crash leaves a shorter log, which the next start also removes. */
    private void remove(List<SegmentFile> filesToDelete) throws IOException {
        while (!filesToDelete.isEmpty()) {
            Files.delete(filesToDelete.removeLast().path());
            DurableFiles.sync(directory);
        }
    }

    private static SegmentFile rename(SegmentFile file, long lastIndex) throws IOException {
        SegmentFile closedFile = file.closedAt(lastIndex);
        DurableFiles.rename(file.path(), closedFile.path());
        return closedFile;
    }

    private static void truncate(Path file, long length) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(length);
            channel.force(true);
        }
    }
}
