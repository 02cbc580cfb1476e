package io.meshkit.raft.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Measures Ratis's log files to find how much of the log can be purged under a size limit. It is safe to use while
 * Ratis writes to them.
 */
public final class LogSize {
    private LogSize() {}

    /**
     * Returns the highest log index up to which whole files can be purged while at least {@code retainedBytes} of newer
     * files remain, or -1 if there is none.
     */
    public static long lastIndexBefore(Path directory, long retainedBytes) throws IOException {
        long newerFilesBytes = 0;
        for (SegmentFile file : SegmentFile.list(directory).reversed()) {
            if (newerFilesBytes >= retainedBytes && !file.isOpen()) {
                return file.lastIndex();
            }
            newerFilesBytes += size(file);
        }
        return -1;
    }

    /** Returns the index of the first entry of each file. */
    public static List<Long> firstIndexes(Path directory) throws IOException {
        return SegmentFile.list(directory).stream().map(SegmentFile::firstIndex).toList();
    }

    private static long size(SegmentFile file) throws IOException {
        try {
            return Files.size(file.path());
        } catch (NoSuchFileException e) {
            // Ratis has just renamed the file. Not counting it only retains more of the log.
            return 0;
        }
    }
}
