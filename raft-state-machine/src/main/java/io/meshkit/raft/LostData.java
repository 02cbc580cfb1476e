package io.meshkit.raft;

import io.meshkit.raft.identity.DataDirectory;
import java.io.IOException;
import java.util.Optional;

/**
 * Handles a member that has lost its votes or log entries, wholly or in part, and starts it anew.
 *
 * <p>The others rely on the votes and acknowledged entries that it has forgotten. So they first remove it from the
 * quorum; then it starts empty, catches up without a vote, and is added again. It keeps its id.
 */
public final class LostData {
    private LostData() {}

    /**
     * Why the member must start anew; empty if its data are complete or it is new.
     *
     * @throws StartupException if the directory is another member's, or damaged
     */
    public static Optional<String> why(ReplicaConfig config) throws StartupException, IOException {
        return DataDirectory.loss(config);
    }

    /**
     * Verifies the small files of a running member's data directory.
     *
     * @throws io.meshkit.storage.CorruptionException for the first damaged file
     */
    public static void verifyFiles(ReplicaConfig config) throws IOException {
        DataDirectory.verifyFiles(config);
    }

    /** Whether the directory has never been used, so that the first start would begin with an empty state. */
    public static boolean isNew(ReplicaConfig config) {
        return DataDirectory.isNew(config);
    }

    /**
     * Discards the remaining data, or sets it aside if it is corrupted, and begins with an empty state. The member has
     * no vote until it is in the quorum again. After a crash in between, the loss is still recorded.
     *
     * @param absentSince log index of a committed configuration without this member
     */
    public static void beginAnew(ReplicaConfig config, long absentSince) throws StartupException, IOException {
        DataDirectory.beginAnew(config, absentSince);
    }
}
