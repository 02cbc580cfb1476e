package io.meshkit.raft.identity;

import io.meshkit.raft.Incarnations;
import io.meshkit.raft.NodeId;
import io.meshkit.storage.CorruptionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores the last known start (incarnation) of each other member in the file {@code known-starts}. Every member
 * announces its start history when it starts. If that history lacks the start recorded here, the member is running on
 * an old copy of its data directory and may have lost acknowledged entries. Thread-safe.
 */
final class KnownIncarnations {
    private static final String FILE = "known-starts";

    /**
     * A member's last known start.
     *
     * @param removalIndex the log index at which the member's directory was last reset or recovered, or 0
     * @param startNumber how many times the member had been started on that directory
     * @param id the random id of that start
     */
    private record LastStart(long removalIndex, long startNumber, long id) {}

    private final Path file;
    private final Map<NodeId, LastStart> lastStarts =
            new TreeMap<>((a, b) -> a.value().compareTo(b.value()));

    /**
     * Whether this process has written the file. It does so at least once, because a file from an earlier release has
     * no checksum.
     */
    private boolean isWritten;

    private KnownIncarnations(Path file) {
        this.file = file;
    }

    /**
     * Loads the file from the data directory, if it exists.
     *
     * @throws CorruptionException if the file is damaged
     */
    static KnownIncarnations read(Path directory) throws IOException {
        KnownIncarnations incarnations = new KnownIncarnations(directory.resolve(FILE));
        if (Files.exists(incarnations.file)) {
            for (String line : StartsFile.read(incarnations.file)) {
                String[] fields = line.split(" ", -1);
                try {
                    incarnations.lastStarts.put(
                            new NodeId(fields[0]),
                            new LastStart(
                                    Long.parseLong(fields[1]),
                                    Long.parseLong(fields[2]),
                                    Long.parseUnsignedLong(fields[3], 16)));
                } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
                    throw new CorruptionException(incarnations.file, "it cannot be parsed", e);
                }
            }
        }
        return incarnations;
    }

    /**
     * Checks the member's start history and durably records its latest start. If the history shows an old copy of the
     * directory, returns the reason and records nothing.
     */
    synchronized Optional<String> checkAndRecord(NodeId member, Incarnations startHistory) throws IOException {
        LastStart recordedStart = lastStarts.get(member);
        if (recordedStart != null) {
            if (startHistory.removalIndex() < recordedStart.removalIndex()) {
                return Optional.of("its data is from before log index " + recordedStart.removalIndex()
                        + ", at which it rejoined the quorum or the quorum was recovered");
            }
            if (startHistory.removalIndex() == recordedStart.removalIndex()
                    && !startHistory.containsStart(recordedStart.startNumber(), recordedStart.id())) {
                // The directory lacks the recorded start: it has fewer starts, or a different one under that number.
                return Optional.of("the node has been started " + recordedStart.startNumber()
                        + " times, but its data directory records "
                        + (startHistory.count() < recordedStart.startNumber()
                                ? "only " + startHistory.count() + " of those starts"
                                : "different starts"));
            }
        }
        if (startHistory.count() > 0) {
            LastStart latestStart = new LastStart(
                    startHistory.removalIndex(),
                    startHistory.count(),
                    startHistory.ids().getLast());
            if (!latestStart.equals(recordedStart) || !isWritten) {
                lastStarts.put(member, latestStart);
                write();
            }
        }
        return Optional.empty();
    }

    /** Records that the members were reset at the log index, so that their older directories are rejected. */
    synchronized void recordReset(long index, List<NodeId> members) throws IOException {
        members.forEach(member -> lastStarts.put(member, new LastStart(index, 0, 0)));
        write();
    }

    private void write() throws IOException {
        List<String> lines = new ArrayList<>();
        lastStarts.forEach((member, recordedStart) -> lines.add(member + " " + recordedStart.removalIndex() + " "
                + recordedStart.startNumber() + " " + Long.toHexString(recordedStart.id())));
        StartsFile.write(file, lines);
        isWritten = true;
    }
}
