package io.meshkit.raft.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The size of Ratis's log files, while it writes to them. */
public final class LogSize {
    private LogSize() {}

    /** The last index of the newest file that is followed by at least so many bytes of log; -1 if there is none. */
    public static long lastIndexBefore(Path directory, long bytes) throws IOException {
        long newer = 0;
        for (SegmentFile file : SegmentFile.list(directory).reversed()) {
            if (newer >= bytes && !file.isOpen()) {
                return file.lastIndex();
            }
            newer += size(file);
        }
        return -1;
    }

    private static long size(SegmentFile file) throws IOException {
        try {
            return Files.size(file.path());
        } catch (NoSuchFileException e) {
            // Renamed just now. Not counting it keeps more log.
            return 0;
        }
    }
}
