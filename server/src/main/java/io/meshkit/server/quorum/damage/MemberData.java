package io.meshkit.server.quorum.damage;

import io.meshkit.raft.RatisReplica;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.identity.LostData;
import io.meshkit.raft.log.LogCoverage;
import io.meshkit.raft.log.LogVerifier;
import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the {@link Scrubber}, which verifies checksums in the background, access to a running member's data directory.
 * It verifies the store and the Raft log, and persists the time of the last successful scrub in the file
 * {@code last-scrub}.
 */
public record MemberData(RatisReplica replica, ReplicaConfig config) implements Scrubber.Data {
    private static final Logger LOG = LoggerFactory.getLogger(MemberData.class);
    private static final String LAST_SCRUB_FILE = "last-scrub";

    @Override
    public void verify(LongConsumer bytesRead) throws IOException {
        // Verify the small metadata files, the store, the Raft log, and finally that the log lacks no needed entry.
        LostData.verifyFiles(config);
        replica.verifyStore(bytesRead);
        LogVerifier.verify(config, bytesRead);
        LogCoverage.verify(config, replica::status);
    }

    @Override
    public long lastSuccessMs() {
        try {
            return Instant.parse(Files.readString(file()).strip()).toEpochMilli();
        } catch (IOException | DateTimeParseException | ArithmeticException e) {
            // A missing or damaged file only makes the next scrub come earlier.
            return 0;
        }
    }

    @Override
    public void recordSuccess(long timeMs) {
        try {
            DurableFiles.replace(file(), Instant.ofEpochMilli(timeMs) + "\n");
        } catch (IOException e) {
            LOG.warn(
                    "Failed to record the time of the scrub (checksum verification) in {}. The data is"
                            + " intact, but the node may scrub it again early after its next start. Check that the"
                            + " directory is writable and the disk is not full",
                    file(),
                    e);
        }
    }

    /** Makes the member scrub soon after its next start, so that a restart does not hide damage that it has found. */
    public static void forgetLastScrub(Path dataDirectory) {
        try {
            Files.deleteIfExists(dataDirectory.resolve(LAST_SCRUB_FILE));
        } catch (IOException e) {
            LOG.warn(
                    "Failed to reset the time of the last scrub in {}; the node may not verify its"
                            + " checksums right after its next start. Once it has restarted, verify them with"
                            + " omnirelay quorum scrub",
                    dataDirectory,
                    e);
        }
    }

    private Path file() {
        return config.directory().resolve(LAST_SCRUB_FILE);
    }
}
