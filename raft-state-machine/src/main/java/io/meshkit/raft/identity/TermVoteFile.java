package io.meshkit.raft.identity;

import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.log.HighWaterMark;
import io.meshkit.raft.log.LogFiles;
import io.meshkit.storage.CorruptionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.function.BiPredicate;

/**
 * Locates and validates {@code raft-meta}, the file in which Ratis stores the member's term and vote. The file has no
 * checksum, so it is compared with the {@link HighWaterMark}.
 */
final class TermVoteFile {

    private TermVoteFile() {}

    static Path path(ReplicaConfig config) {
        return LogFiles.directory(config).resolve("raft-meta");
    }

    /**
     * Checks the file. The member may be running.
     *
     * @throws CorruptionException if Ratis would be unable to read the file, or a term or vote was lost
     */
    static void verify(ReplicaConfig config) throws IOException {
        // The mark is read first, because a running member writes it last.
        BiPredicate<Long, String> isCurrent = HighWaterMark.readTermAndVoteCheck(config.directory());
        Path file = path(config);
        Properties fields = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            fields.load(in);
        } catch (IllegalArgumentException e) {
            throw new CorruptionException(file, "it is not a properties file", e);
        }
        if (!fields.getProperty("term", "").matches("\\d{1,18}")
                || !fields.getProperty("votedFor", "?").matches("[\\w.-]*")) {
            throw new CorruptionException(file, "its Raft term or vote is missing or invalid");
        }
        if (!isCurrent.test(Long.parseLong(fields.getProperty("term", "")), fields.getProperty("votedFor", ""))) {
            throw new CorruptionException(file, "it does not hold the newest term and vote of this member");
        }
    }
}
