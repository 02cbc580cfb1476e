package io.omnirelay.cli.doctor;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the measurements of a data disk for {@code omnirelay doctor}: sync latency, free space, inodes and file
 * system.
 */
public final class DiskChecks {
    /** The highest acceptable median fsync time. Writes are batched, but each waits for at least one fsync. */
    private static final Duration MEDIAN_MAX = Duration.ofMillis(20);
    /** An fsync that takes more than a fifth of the election timeout can cause a leader change. */
    private static final int ELECTION_TIMEOUT_DIVISOR = 5;

    private static final int INODES_USED_PERCENT_MAX = 95;

    private static final Set<String> IN_MEMORY_FILE_SYSTEMS = Set.of("tmpfs", "ramfs");
    private static final Set<String> NETWORK_FILE_SYSTEMS =
            Set.of("nfs", "nfs4", "cifs", "smb2", "smb3", "smbfs", "9p", "fuse.sshfs", "fuse.s3fs", "fuse.gcsfuse");

    private DiskChecks() {}

    /** The latency of small synced writes. */
    public record SyncTimes(Duration median, Duration p99) {
        static SyncTimes of(long[] nanos) {
            long[] sorted = nanos.clone();
            Arrays.sort(sorted);
            return new SyncTimes(
                    Duration.ofNanos(sorted[sorted.length / 2]),
                    Duration.ofNanos(sorted[Math.min(sorted.length - 1, sorted.length * 99 / 100)]));
        }
    }

    /**
     * Checks the fsync latency.
     *
     * @param electionTimeoutMs the setting {@code raft.election-timeout-min-ms}
     */
    public static Finding checkSyncLatency(String subject, SyncTimes times, long electionTimeoutMs) {
        Duration p99Max = Duration.ofMillis(electionTimeoutMs / ELECTION_TIMEOUT_DIVISOR);
        String observation = "a synced write takes " + Quantity.formatDuration(times.median()) + " (median), p99 "
                + Quantity.formatDuration(times.p99());
        if (times.median().compareTo(MEDIAN_MAX) > 0 || times.p99().compareTo(p99Max) > 0) {
            return DoctorCheck.DISK_SPEED.warning(
                    subject,
                    observation
                            + "; the recommended limits are "
                            + Quantity.formatDuration(MEDIAN_MAX) + " and " + Quantity.formatDuration(p99Max),
                    "Move the data to a faster or less busy disk.");
        }
        return DoctorCheck.DISK_SPEED.ok(subject, observation);
    }

    /**
     * Warns if less than twice the minimum is free. Nodes reject writes once the free space falls below the minimum
     * plus the space that compactions need.
     *
     * @param freeBytes the bytes that the node's user can use
     * @param freeBytesMin the sum of {@code storage.free-bytes-min} over all nodes on the disk
     */
    public static Finding checkFreeSpace(String subject, long freeBytes, long freeBytesMin) {
        String observation = Quantity.formatBytes(freeBytes) + " free";
        return freeBytes >= 2 * freeBytesMin
                ? DoctorCheck.DISK_ROOM.ok(subject, observation)
                : DoctorCheck.DISK_ROOM.warning(
                        subject,
                        observation + "; writes are refused below " + Quantity.formatBytes(freeBytesMin)
                                + " plus the space reserved for compactions",
                        "Free up disk space, or move the data to a larger disk.");
    }

    /**
     * Checks inode usage.
     *
     * @param usedPercent null if the file system has no fixed number of inodes
     */
    public static Finding checkInodes(String subject, @Nullable Integer usedPercent) {
        if (usedPercent == null) {
            return DoctorCheck.DISK_FILES.ok(subject, "no fixed number of inodes");
        }
        String observation = usedPercent + " % of the inodes used";
        return usedPercent < INODES_USED_PERCENT_MAX
                ? DoctorCheck.DISK_FILES.ok(subject, observation)
                : DoctorCheck.DISK_FILES.warning(
                        subject, observation, "Delete unneeded files of other programs from that disk.");
    }

    /**
     * Warns of in-memory and network file systems, and names the setting to change.
     *
     * @param type the file system type, such as ext4 or tmpfs
     */
    public static Finding checkFileSystem(String subject, String type) {
        String name = type.toLowerCase(Locale.ROOT);
        if (IN_MEMORY_FILE_SYSTEMS.contains(name)) {
            return DoctorCheck.FILE_SYSTEM
                    .warning(
                            subject,
                            "the data directory is on an in-memory file system (" + name + ")",
                            "Move it to a disk, and update this setting")
                    .withCommand("node.data-dir");
        }
        if (NETWORK_FILE_SYSTEMS.contains(name)) {
            return DoctorCheck.FILE_SYSTEM
                    .warning(
                            subject,
                            "the data directory is on a network file system (" + name
                                    + "), which may acknowledge writes before they are durable",
                            "Move it to a local disk, and update this setting")
                    .withCommand("node.data-dir");
        }
        return DoctorCheck.FILE_SYSTEM.ok(subject, name);
    }
}
