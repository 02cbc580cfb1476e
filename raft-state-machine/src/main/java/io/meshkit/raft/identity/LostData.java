package io.meshkit.raft.identity;

import io.meshkit.raft.AppliedRow;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.StartupException;
import io.meshkit.raft.log.HighWaterMark;
import io.meshkit.raft.log.LogFiles;
import io.meshkit.raft.log.LogVerifier;
import io.meshkit.storage.CorruptionException;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * Detects that a member has lost some or all of its Raft votes or log entries, and resets its data directory. The
 * server calls it before starting the replica.
 *
 * <p>Such a member cannot simply resume, because the others rely on the votes and entries that it has forgotten. They
 * first remove it from the quorum; it then starts empty, catches up without a vote, and is added again under the same
 * id.
 */
public final class LostData {
    /** The files that a start can rebuild, apart from the log. */
    private static final Set<String> AUXILIARY_FILES = Set.of("identity", "starts", "known-starts", "LIVE", "CURRENT");

    private LostData() {}

    /**
     * Rebuilds damaged or missing files that hold no data of their own, and forgets damage whose repair has not begun,
     * so that the data is examined again. Must be called before {@link #detect}.
     */
    public static void prepare(ReplicaConfig config) throws StartupException, IOException {
        DataDirectory.prepareForChecks(config);
    }

    /**
     * Returns true if a restart may be enough to repair a running member. A start rebuilds auxiliary files, and
     * drops damaged log entries that the store contains.
     */
    public static boolean mayBeRepairedByRestart(CorruptionException damage) {
        return LogVerifier.isInLog(damage)
                || AUXILIARY_FILES.contains(String.valueOf(damage.file().getFileName()));
    }

    /** Returns true if the log has every entry since the quorum was created, so that it can rebuild the store. */
    public static boolean hasCompleteLog(ReplicaConfig config) throws IOException {
        long committedIndex = HighWaterMark.readIndex(config.directory());
        return committedIndex >= 0
                && LogFiles.readIntactEntries(LogFiles.directory(config), AppliedRow.NONE, entry -> {})
                        >= committedIndex;
    }

    /**
     * Returns why the member's directory must be reset; empty if its data is complete or it is new.
     *
     * @throws StartupException if the directory belongs to another member or is damaged
     */
    public static Optional<String> detect(ReplicaConfig config) throws StartupException, IOException {
        return DataDirectory.detectLoss(config);
    }

    /**
     * Verifies the small metadata files in a running member's data directory.
     *
     * @throws io.meshkit.storage.CorruptionException for the first damaged file
     */
    public static void verifyFiles(ReplicaConfig config) throws IOException {
        DataDirectory.verifyFiles(config);
    }

    /** Returns true if the directory has never been used, so that the first start would begin with an empty state. */
    public static boolean isNew(ReplicaConfig config) {
        return DataDirectory.isNew(config);
    }

    /**
     * Empties the data directory; corrupted data is moved aside instead of deleted. The member has no vote until it is
     * added to the quorum again. If the process crashes during the reset, the next start still detects the loss.
     *
     * @param removalIndex log index of a committed configuration without this member
     */
    public static void reset(ReplicaConfig config, long removalIndex) throws StartupException, IOException {
        DataDirectory.reset(config, removalIndex);
    }
}
