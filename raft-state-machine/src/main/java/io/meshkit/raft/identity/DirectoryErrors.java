package io.meshkit.raft.identity;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.StartupException;
import io.meshkit.storage.CorruptionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/** The errors about a member's data directory. */
final class DirectoryErrors {
    private static final String MIXED_FILES_HINT =
            "Move the directory away. If the recovered quorum is serving, start this node with an"
                    + " empty one, and it copies the data from the other members. Otherwise unpack this"
                    + " node's recovered files again.";

    private DirectoryErrors() {}

    // --- Access ---

    static StartupException missing(Path directory) {
        return new StartupException(
                "the data directory " + directory + " does not exist",
                "Correct node.data-dir, or mount its volume. For a new node, create the directory.");
    }

    static StartupException inUse(Path directory) {
        return new StartupException(
                "the data directory " + directory + " is in use by another process",
                "Stop that process, or set node.data-dir to another directory.");
    }

    static StartupException tooLittleSpace(ReplicaConfig config, long freeBytes) {
        return new StartupException(
                "the disk of " + config.directory() + " has " + Quantities.formatBytes(freeBytes)
                        + " free, but raft.free-space-bytes-min requires "
                        + Quantities.formatBytes(config.limits().freeSpaceBytesMin()),
                "Free disk space, and start the node again.");
    }

    static RegistryException startNotRecorded(NodeId member, IOException cause) {
        return RegistryException.of(
                ErrorCode.INTERNAL,
                "failed to record on disk that member " + member + " has started: " + cause,
                "Check the disk of the node that returned this error.",
                cause);
    }

    // --- Identity ---

    static StartupException identityMissing(Path directory) {
        return new StartupException(
                directory + " contains Raft data but no file '" + Identity.FILE + "'", StartupException.LOST_DATA_HINT);
    }

    static StartupException dataLost(NodeId self, String reason) {
        return new StartupException(
                reason + ", but " + self + " has run before, so it has lost data that the quorum relies on",
                StartupException.LOST_DATA_HINT);
    }

    static StartupException unsupportedFormat(Path file, String format) {
        return new StartupException(
                file + " has format " + format + ", but this version supports only formats " + Identity.ORIGINAL_FORMAT
                        + " and " + Identity.FEATURE_LEVEL_FORMAT,
                "Use the version that wrote the file, or a newer one.");
    }

    static StartupException wrongNode(ReplicaConfig config, NodeId owner) {
        return new StartupException(
                config.directory() + " belongs to node " + owner + ", not to " + config.self(),
                "Check the settings node.data-dir and node.id.");
    }

    static StartupException wrongCluster(ReplicaConfig config, String ownerId) {
        return new StartupException(
                config.directory() + " belongs to cluster " + ownerId + ", not to " + config.clusterId(),
                "Set node.data-dir to this quorum's data directory, or correct cluster.id (the quorum's id).");
    }

    // --- The source of a disaster recovery ---

    static StartupException sourceWithoutIdentity(Path directory) {
        return new StartupException(
                directory + " is not a member's data directory: it has no file '" + Identity.FILE + "'",
                "Specify a member's data directory with --from.");
    }

    static StartupException sourceOfAnotherCluster(Path directory, Identity identity, UUID clusterId) {
        return new StartupException(
                directory + " belongs to quorum " + identity.clusterId() + ", but --data belongs to quorum "
                        + clusterId,
                "--from and --data must refer to the same quorum. Correct one of them.");
    }

    static StartupException sourceWithMixedFiles(Path directory) {
        return new StartupException(mixedFiles(directory), "Recover from another member's directory or from a backup.");
    }

    // --- Starting after a disaster recovery ---

    static StartupException overwrittenByOldFiles(Path directory) {
        return new StartupException(
                mixedFiles(directory) + ": the old files were copied over the recovered ones", MIXED_FILES_HINT);
    }

    static StartupException recoveredFilesUnusable(Path directory, IOException cause) {
        return new StartupException(
                "the recovered files in " + directory + " cannot be used: " + cause,
                "Check the disk and the directory's owner.",
                cause);
    }

    static StartupException recoveredFilesDamaged(CorruptionException damage) {
        return new StartupException(
                damage.getMessage()
                        + "; the recovered files were damaged, or files from before the recovery were copied"
                        + " over them",
                MIXED_FILES_HINT);
    }

    static StartupException unpackedOverNewerData(Path directory) {
        return new StartupException(
                "the files of a recovery were unpacked over newer data in " + directory
                        + ": this node has already run since that recovery",
                "Move the directory away and start this node with an empty one, so that it copies the"
                        + " data from the other members. If this happened on a majority of the members,"
                        + " run omnirelay quorum recover --from DIR again instead.");
    }

    private static String mixedFiles(Path directory) {
        return "the data directory " + directory + " mixes files from before and after a recovery";
    }
}
