package io.meshkit.raft.identity;

import io.meshkit.raft.Incarnations;
import io.meshkit.raft.NodeId;
import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The last known start of each other member, kept in this member's data directory.
 *
 * <p>A member whose directory lacks that start has lost what it acknowledged since. Thread: any number.
 */
final class KnownIncarnations {
    private static final String FILE = "known-starts";

    private record Last(long absentSince, long number, long id) {}

    private final Path file;
    private final Map<NodeId, Last> lasts = new TreeMap<>((a, b) -> a.value().compareTo(b.value()));

    private KnownIncarnations(Path file) {
        this.file = file;
    }

    static KnownIncarnations read(Path directory) throws IOException {
        KnownIncarnations known = new KnownIncarnations(directory.resolve(FILE));
        if (Files.exists(known.file)) {
            for (String line : Files.readAllLines(known.file)) {
                String[] fields = line.split(" ", -1);
                try {
                    known.lasts.put(
                            new NodeId(fields[0]),
                            new Last(
                                    Long.parseLong(fields[1]),
                                    Long.parseLong(fields[2]),
                                    Long.parseUnsignedLong(fields[3], 16)));
                } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
                    throw new IOException(known.file + " is damaged", e);
                }
            }
        }
        return known;
    }

    /**
     * Records the member's last start, durably.
     *
     * @return why the directory is not the one that the member last ran on; then nothing is recorded
     */
    synchronized Optional<String> greeted(NodeId member, Incarnations starts) throws IOException {
        Last last = lasts.get(member);
        if (last != null) {
            if (starts.absentSince() < last.absentSince()) {
                return Optional.of(
                        "its data were given up when it came back into the quorum at log index " + last.absentSince());
            }
            if (starts.absentSince() == last.absentSince() && !starts.had(last.number(), last.id())) {
                return Optional.of(
                        "it has been started since then: " + last.number() + " times, of which its data know "
                                + (starts.count() < last.number() ? "only " + starts.count() : "others"));
            }
        }
        if (starts.count() > 0) {
            Last newest =
                    new Last(starts.absentSince(), starts.count(), starts.ids().getLast());
            if (!newest.equals(last)) {
                lasts.put(member, newest);
                write();
            }
        }
        return Optional.empty();
    }

    private void write() throws IOException {
        StringBuilder lines = new StringBuilder();
        lasts.forEach((member, last) -> lines.append(member)
                .append(' ')
                .append(last.absentSince())
                .append(' ')
                .append(last.number())
                .append(' ')
                .append(Long.toHexString(last.id()))
                .append('\n'));
        DurableFiles.replace(file, lines.toString());
    }
}
