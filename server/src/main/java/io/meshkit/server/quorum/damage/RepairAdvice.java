package io.meshkit.server.quorum.damage;

import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.identity.DamagedCopies;
import io.meshkit.raft.identity.LostData;
import io.meshkit.storage.CorruptionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works out from a member's files what prevents its repair, and which step loses least if it cannot be repaired.
 *
 * @param storeFreeBytesMin the disk space that must stay free while a checkpoint is downloaded
 */
public record RepairAdvice(ReplicaConfig config, LongSupplier storeFreeBytesMin) {
    private static final Logger LOG = LoggerFactory.getLogger(RepairAdvice.class);
    private static final String FROM_BACKUP =
            "recover from the newest backup, which loses the writes since then: omnirelay quorum recover --from DIR";

    /** Returns what keeps the member from setting its data aside and storing a new copy, with the remedy. */
    Optional<String> obstacleToRepair() {
        long reserveBytes = Math.max(config.limits().freeSpaceBytesMin(), storeFreeBytesMin.getAsLong());
        return obstacle(reserveBytes + new DamagedCopies(config.directory()).bytesNeededForRepair());
    }

    /** Like {@link #obstacleToRepair}, for a member that has no data to keep. */
    Optional<String> obstacleToRejoin() {
        return obstacle(config.limits().freeSpaceBytesMin());
    }

    private Optional<String> obstacle(long neededBytes) {
        Path directory = config.directory();
        if (!Files.isWritable(directory)) {
            return Optional.of(
                    "The repair cannot write to " + directory + ". Check its permissions and its file system");
        }
        return directory.toFile().getUsableSpace() >= neededBytes
                ? Optional.empty()
                : Optional.of("The repair needs " + Math.ceilDiv(neededBytes, 1 << 20) + " MiB of free disk space in "
                        + directory + ", and continues once you have freed that much. Otherwise replace the member");
    }

    /** Returns the step that loses least if a file is damaged and no other member has the data. */
    String withoutOtherMembers(CorruptionException damage) {
        if (!damage.file()
                .toAbsolutePath()
                .normalize()
                .startsWith(config.storeDirectory().toAbsolutePath().normalize())) {
            return withoutOtherMembers();
        }
        try {
            if (LostData.hasCompleteLog(config)) {
                return "move " + config.storeDirectory()
                        + " out of the data directory and start the node:"
                        + " it rebuilds the store from its Raft log, and loses nothing.";
            }
        } catch (IOException e) {
            LOG.warn(
                    "Failed to check whether the Raft log is complete; assuming that this node's"
                            + " corrupted store cannot be rebuilt from it. Check the disk. If no other member has the"
                            + " data, restore a backup",
                    e);
        }
        return FROM_BACKUP;
    }

    /** Returns the step that loses least if the Raft state is incomplete and no other member has the data. */
    String withoutOtherMembers() {
        return Files.isDirectory(config.storeDirectory())
                ? "put back any missing file, for example from lost+found, and start the node. Otherwise recover"
                        + " from its own data directory, unless a backup has a higher revision: omnirelay quorum"
                        + " recover --data QUORUM_DIRECTORY --from "
                        + config.directory() + " --dry-run"
                : "mount or restore its data directory, or else " + FROM_BACKUP;
    }
}
