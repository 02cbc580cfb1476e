package io.meshkit.raft.ratis;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.ReplicaErrors;
import io.meshkit.raft.StartupException;
import io.meshkit.v1.ErrorDetail;
import java.nio.file.Path;
import java.util.List;

/** The errors of starting a Raft member, and of administrative operations on it. */
final class RatisErrors {
    private RatisErrors() {}

    // --- Startup ---

    static StartupException storeOfNewerVersion(String reason) {
        return new StartupException(reason, "The data directory is unchanged. Upgrade this node.");
    }

    static StartupException portUnavailable(ReplicaConfig config, Exception cause) {
        return new StartupException(
                "the Raft port " + config.selfMember().port() + " on " + config.bindHost() + " cannot be bound: "
                        + cause.getMessage(),
                "Stop the process that uses the port, and check that listen.host is an address of this machine."
                        + " The port is set by listen.raft-port, and must match the entry in members.",
                cause);
    }

    static StartupException tlsFileUnreadable(Path file) {
        return new StartupException(
                "the Raft TLS file " + file + " cannot be read",
                "Check the file's permissions, and the paths in tls.raft.certificate, tls.raft.key"
                        + " and tls.raft.ca.");
    }

    static StartupException startFailed(ReplicaConfig config, Throwable cause) {
        return new StartupException(
                "failed to start Raft with the data directory " + config.directory() + ": " + cause.getMessage(),
                "Check that this user can write to the directory, that its disk has space, and that the Raft port "
                        + config.selfMember().port() + " is free. The node's log has the full error.",
                cause);
    }

    // --- The source of a disaster recovery ---

    static StartupException sourceDamaged(String reason, Throwable cause) {
        return new StartupException(reason, StartupException.LOST_DATA_HINT, cause);
    }

    static StartupException sourceOfNewerVersion(String reason) {
        return new StartupException(reason, "Run the recovery with the version that wrote the data, or a newer one.");
    }

    // --- Administration ---

    static RegistryException snapshotFailed(Throwable cause) {
        return ReplicaErrors.internal("failed to take a snapshot", cause, ErrorDetail.Applied.APPLIED_NO);
    }

    static RegistryException notAVoter(NodeId target) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                target + " is not a voting member",
                "Specify a voter. To list the members, run: omnirelay quorum members list");
    }

    static RegistryException transferFailed(NodeId target, Throwable cause) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "leadership could not be transferred to " + target + ": " + cause.getMessage(),
                "To check that the member is reachable and up to date, run: omnirelay quorum status",
                cause);
    }

    static RegistryException membershipChangeInProgress(Throwable cause) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "another membership change is in progress",
                "Retry when it has finished.",
                cause);
    }

    static RegistryException newMemberTimedOut(List<String> addedIds, Throwable cause) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the new member" + (addedIds.isEmpty() ? "" : " " + String.join(" or ", addedIds))
                        + " did not respond, or did not catch up with the leader in time",
                "Check that it is running and that the leader can reach its Raft port, then retry.",
                cause);
    }

    static RegistryException membershipChangeRejected(Throwable cause) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "Raft rejected the membership change: " + cause.getMessage(),
                "Check with 'omnirelay quorum status' that the members are reachable, then retry.",
                cause);
    }
}
