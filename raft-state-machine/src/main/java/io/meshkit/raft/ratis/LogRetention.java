package io.meshkit.raft.ratis;

import io.meshkit.raft.SnapshotPolicy;
import io.meshkit.raft.log.LogSize;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges the Raft log after a snapshot, retaining a tail from which lagging members can catch up.
 *
 * <p>The tail is limited in bytes as well as in entries. Ratis limits only the number, although entry sizes vary by a
 * factor of 500 and it reads the whole retained log at every start. Runs on the apply thread.
 */
record LogRetention(RaftLog log, Path directory, SnapshotPolicy policy) {
    private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);

    /**
     * Purges the entries up to the index, except for the retained tail.
     *
     * @param coveredIndex the last index that is flushed to the store and that no responsive follower still needs
     */
    void trimUpTo(long coveredIndex) {
        long lastIndexBeforeTail =
                Math.max(log.getNextIndex() - 1 - policy.logEntriesKept(), lastIndexBeyondSizeLimit());
        // Ratis logs a failure; the next snapshot tries again.
        var unused = log.purge(Math.min(coveredIndex, lastIndexBeforeTail));
    }

    /** Returns the last index that must be purged to keep the tail within its byte limit, or -1 if unknown. */
    private long lastIndexBeyondSizeLimit() {
        try {
            return LogSize.lastIndexBefore(directory, policy.logBytesKept());
        } catch (IOException e) {
            LOG.warn(
                    "Failed to measure the Raft log in {}; this purge ignores raft.log-bytes-kept and"
                            + " only counts entries, so the log may use more disk space until the next"
                            + " snapshot. If this repeats, check the disk",
                    directory,
                    e);
            return -1;
        }
    }
}
