package io.meshkit.raft.ratis;

import io.meshkit.domain.LogPosition;
import io.meshkit.raft.AppliedRow;
import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.WriteBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the store row that records the Raft configuration (the membership) as of the store's applied
 * position.
 *
 * <p>Ratis reads the configuration from its log or, once that entry is purged, from its file {@code raft-meta.conf}. A
 * store fetched from another member can be ahead of both, and a member that missed a membership change would count the
 * wrong votes. Startup therefore updates Ratis's file from this row.
 *
 * <p>{@link #onConfiguration} is thread-safe; {@link #put} runs on the apply thread.
 */
final class ConfigurationRow {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationRow.class);
    private static final byte[] KEY = "configuration".getBytes(StandardCharsets.US_ASCII);
    private static final String FILE = "raft-meta.conf";
    private static final String INITIAL_FILE = "raft-meta.bootstrap";

    /** The configurations that Ratis has reported but not applied, by log index. Some are never applied. */
    private final Map<Long, RaftConfigurationProto> pendingConfigurations = new ConcurrentHashMap<>();

    /** Remembers a configuration, which Ratis reports before it reports the entry as applied. */
    void onConfiguration(long index, RaftConfigurationProto configuration) {
        pendingConfigurations.put(index, configuration);
    }

    /** If the entry at the position is a configuration, adds the row to the batch that applies that entry. */
    void put(WriteBatch batch, LogPosition position) {
        RaftConfigurationProto configuration = pendingConfigurations.remove(position.index());
        pendingConfigurations.keySet().removeIf(index -> index < position.index());
        if (configuration != null) {
            LogEntryProto entry = LogEntryProto.newBuilder()
                    .setTerm(position.term())
                    .setIndex(position.index())
                    .setConfigurationEntry(configuration)
                    .build();
            batch.put(AppliedRow.TABLE, KEY, entry.toByteArray());
        }
    }

    /**
     * Overwrites Ratis's file with the store's row. The file is kept only if it equals the row, or has a newer
     * configuration at or below the applied position. It has no checksum, so the store and the log take precedence.
     *
     * @param directory Ratis's directory; Ratis must not have started yet
     * @param applied the position of the last entry applied to the store
     */
    static void restore(StoreView store, LogPosition applied, Path directory) throws IOException {
        // Until the log has a configuration, the settings name the members. Ratis keeps a copy without a checksum.
        // It would prefer that to the settings of a member that rejoins, or refuse settings that were corrected.
        Files.deleteIfExists(directory.resolve(INITIAL_FILE));
        byte[] row = store.get(AppliedRow.TABLE, KEY);
        if (row == null) {
            // If nothing has been purged, the log has every configuration.
            // An unreadable file would keep Ratis from starting.
            if (applied.index() < 0 || readRatisFile(directory).isEmpty()) {
                Files.deleteIfExists(directory.resolve(FILE));
            }
            return;
        }
        LogEntryProto entry = LogEntryProto.parseFrom(row);
        Optional<LogEntryProto> file = readRatisFile(directory);
        long storeConfigIndex = entry.getIndex();
        long fileConfigIndex = file.map(LogEntryProto::getIndex).orElse(-1L);
        boolean contentDiffers = fileConfigIndex == storeConfigIndex && !file.equals(Optional.of(entry));
        // Also replace a file that is ahead of the applied position. If its configuration is in this member's log,
        // Ratis reads it from there; if not, it must not be used.
        if (fileConfigIndex < storeConfigIndex || fileConfigIndex > applied.index() || contentDiffers) {
            LOG.info(
                    "Restoring the membership of log index {} from the store; the Raft configuration file"
                            + " was at index {}",
                    storeConfigIndex,
                    fileConfigIndex);
            DurableFiles.replace(directory.resolve(FILE), row);
        }
    }

    /** Deletes the row, so that the next start takes the members from the server's configuration. */
    static void remove(WriteBatch batch) {
        batch.delete(AppliedRow.TABLE, KEY);
    }

    /** The configuration in Ratis's file in that directory; empty if there is no readable file. */
    static Optional<LogEntryProto> readRatisFile(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(LogEntryProto.parseFrom(Files.readAllBytes(file)))
                    .filter(LogEntryProto::hasConfigurationEntry);
        } catch (InvalidProtocolBufferException e) {
            LOG.warn(
                    "Failed to parse the Raft configuration file {}; ignoring it. The node restores the"
                            + " membership from its store at startup. Check this disk",
                    file,
                    e);
            return Optional.empty();
        }
    }
}
