package io.meshkit.raft.log;

import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One of Ratis's log files, described by its name: {@code log_FIRST-LAST}, or {@code log_inprogress_FIRST} while
 * entries are still written to it.
 *
 * @param firstIndex index of its first entry
 * @param lastIndexIfClosed  index of its last entry; empty while the file is open
 */
record SegmentFile(Path path, long firstIndex, OptionalLong lastIndexIfClosed) {
    /** Matches names as Ratis does: it also accepts an open file with a suffix. */
    private static final Pattern NAME = Pattern.compile("log_(?:(\\d+)-(\\d+)|inprogress_(\\d+)(?:\\..*)?)");

    /** The log files in Ratis's directory, oldest first. */
    static List<SegmentFile> list(Path directory) throws IOException {
        List<SegmentFile> files = new ArrayList<>();
        for (Path path : DurableFiles.list(directory)) {
            fromPath(path).ifPresent(files::add);
        }
        files.sort(Comparator.comparingLong(SegmentFile::firstIndex));
        return files;
    }

    /** Parses the file's name; empty if it is not that of a log file. */
    static Optional<SegmentFile> fromPath(Path path) {
        Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
        if (!name.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                name.group(3) == null
                        ? new SegmentFile(
                                path, Long.parseLong(name.group(1)), OptionalLong.of(Long.parseLong(name.group(2))))
                        : new SegmentFile(path, Long.parseLong(name.group(3)), OptionalLong.empty()));
    }

    boolean isOpen() {
        return lastIndexIfClosed.isEmpty();
    }

    /** Index of a closed file's last entry. */
    long lastIndex() {
        return lastIndexIfClosed.orElseThrow();
    }

    /** Returns this segment under the name that it would have if it began at the index. */
    SegmentFile beginningAt(long index) {
        SegmentFile open = new SegmentFile(path.resolveSibling("log_inprogress_" + index), index, OptionalLong.empty());
        return isOpen() ? open : open.closedAt(lastIndex());
    }

    /** Returns this segment under the name that Ratis would give it when closing it at the index. */
    SegmentFile closedAt(long lastEntryIndex) {
        return new SegmentFile(
                path.resolveSibling("log_" + firstIndex + "-" + lastEntryIndex),
                firstIndex,
                OptionalLong.of(lastEntryIndex));
    }
}
