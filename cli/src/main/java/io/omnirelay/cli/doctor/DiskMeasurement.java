package io.omnirelay.cli.doctor;

import io.omnirelay.cli.doctor.DiskChecks.SyncTimes;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.internal.files.TemporaryFile;
import io.omnirelay.internal.files.TemporaryFile.Access;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures the disk that holds a node's data directory, for {@code omnirelay doctor}. If the directory does not exist
 * yet, its nearest existing ancestor is used.
 *
 * @param subject what the findings are about, as shown in the report
 * @param freeBytesMin the sum of {@code storage.free-bytes-min} over all nodes on the disk
 */
public record DiskMeasurement(String subject, Path directory, long freeBytesMin, long electionTimeoutMs) {
    private static final String TEMP_FILE_PREFIX = ".omnirelay-doctor-";
    private static final int WRITES = 100;
    private static final int WRITE_BYTES = 4096;
    /** The time budget of the measurement. At least five writes are made, even if they exceed it. */
    private static final long MEASUREMENT_NANOS_MAX = 2_000_000_000L;

    /** Matches the inode usage in the output of {@code df -Pi}, which is "-" if the file system has no inode limit. */
    private static final Pattern PERCENT = Pattern.compile(" (\\d+)%|\\s-\\s");

    public List<Finding> probe() {
        Path existingDirectory = directory.toAbsolutePath();
        while (!Files.isDirectory(existingDirectory) && existingDirectory.getParent() != null) {
            existingDirectory = existingDirectory.getParent();
        }
        List<Finding> findings = new ArrayList<>();
        try {
            FileStore disk = Files.getFileStore(existingDirectory);
            findings.add(DiskChecks.checkFreeSpace(subject, disk.getUsableSpace(), freeBytesMin));
            findings.add(DiskChecks.checkFileSystem(subject, disk.type()));
        } catch (IOException e) {
            findings.add(DoctorCheck.DISK_ROOM.unknown(
                    subject, existingDirectory + " cannot be inspected: " + FileErrors.reason(e)));
        }
        findings.add(probeInodes(existingDirectory));
        findings.add(probeSyncLatency(existingDirectory));
        return findings;
    }

    private Finding probeInodes(Path existingDirectory) {
        String[] lines =
                SystemCommand.output("df", "-Pi", existingDirectory.toString()).split("\n");
        Matcher percent = PERCENT.matcher(lines[lines.length - 1]);
        return lines.length < 2 || !percent.find()
                ? DoctorCheck.DISK_FILES.unknown(subject, "df -Pi does not report inodes")
                : DiskChecks.checkInodes(subject, percent.group(1) == null ? null : Integer.valueOf(percent.group(1)));
    }

    private Finding probeSyncLatency(Path existingDirectory) {
        try {
            return DiskChecks.checkSyncLatency(subject, measure(existingDirectory), electionTimeoutMs);
        } catch (IOException e) {
            return DoctorCheck.DISK_SPEED.unknown(
                    subject,
                    "cannot write in " + existingDirectory + ": " + FileErrors.reason(e)
                            + "; try as the user who runs the node");
        }
    }

    /** Writes and syncs small blocks, as the Raft log does. */
    private static SyncTimes measure(Path existingDirectory) throws IOException {
        long[] nanos = new long[WRITES];
        int writes = 0;
        try (TemporaryFile file = TemporaryFile.create(existingDirectory, TEMP_FILE_PREFIX, "", Access.OWNER_ONLY)) {
            FileChannel channel = file.channel();
            long begin = System.nanoTime();
            while (writes < WRITES && (writes < 5 || System.nanoTime() - begin < MEASUREMENT_NANOS_MAX)) {
                long start = System.nanoTime();
                ByteBuffer block = ByteBuffer.allocate(WRITE_BYTES);
                while (block.hasRemaining()) {
                    channel.write(block);
                }
                channel.force(false);
                nanos[writes++] = System.nanoTime() - start;
            }
        }
        return SyncTimes.of(Arrays.copyOf(nanos, writes));
    }
}
