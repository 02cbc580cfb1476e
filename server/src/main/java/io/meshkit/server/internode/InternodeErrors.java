package io.meshkit.server.internode;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.disk.DiskReports;
import io.meshkit.server.rpc.waiting.Waits;
import io.meshkit.v1.ErrorDetail;

/** Creates the errors of calls between members. */
final class InternodeErrors {
    private InternodeErrors() {}

    // Reaching and authenticating members

    static RegistryException addressUnknown(NodeId member) {
        return RegistryException.of(
                ErrorCode.NO_LEADER,
                "the address of member " + member + " is not known to this node",
                "Retry in a moment.");
    }

    static ErrorDetail memberDisconnected(NodeId member, ErrorDetail failure, Throwable cause) {
        return failure.toBuilder()
                .setMessage("the connection to member " + member + " failed: " + cause)
                .setHint(Waits.RETRY_HINT)
                .build();
    }

    static ErrorDetail memberTimedOut(NodeId member, ErrorDetail timeout) {
        return timeout.toBuilder()
                .setMessage("member " + member + " did not answer in time")
                .setHint(Waits.RETRY_HINT)
                .build();
    }

    static RegistryException invalidNodeCertificate() {
        return RegistryException.of(
                ErrorCode.NO_LEADER,
                "a call between members was refused, because the calling node has no valid member certificate",
                "Check that the calling node's tls.raft.certificate is for this quorum and has not expired.");
    }

    static RegistryException certificateRevoked(NodeId caller) {
        return RegistryException.of(
                ErrorCode.NO_LEADER,
                caller + " may not call the other members, because its certificate was revoked",
                "Use another node, and replace " + caller + " with a new member.");
    }

    static RegistryException notMember(NodeId caller) {
        return RegistryException.of(
                ErrorCode.NO_LEADER,
                caller + " is not a member of this quorum, so its call to a member was refused",
                "Use another node. To add a new node, run: omnirelay quorum members add NODE --host HOST");
    }

    static RegistryException formerMember(ErrorCode code, String node) {
        return RegistryException.of(
                code,
                node + " is a member of the former quorum, because its certificate predates a disaster recovery",
                formerMemberHint(node));
    }

    static String formerMemberHint(String node) {
        return "Stop " + node + ", and replace its directory with the one that omnirelay quorum recover wrote for it."
                + " If it is not part of the recovered quorum, leave it stopped.";
    }

    // Calls to the leader

    static RegistryException forwardedCallEnded(Replica replica) {
        return notProposed(
                replica, "the forwarded request was cancelled or timed out before the leader could process it");
    }

    static RegistryException notLeaderInTerm(Replica replica, long term) {
        return notProposed(replica, replica.self() + " is not the leader in term " + term);
    }

    static RegistryException leaderDiskStalled(Replica replica) {
        return notProposed(
                replica,
                DiskReports.describe(replica.self(), replica.diskStatus().ownReport()));
    }

    private static RegistryException notProposed(Replica replica, String message) {
        return new RegistryException(RegistryException.detail(ErrorCode.NO_LEADER, message, "Retry in a moment.")
                .setLeaderHint(replica.leader().map(NodeId::value).orElse(""))
                .build());
    }

    static RegistryException notForwardable() {
        return RegistryException.of(
                ErrorCode.FORBIDDEN,
                "a member forwarded an internal command that only the leader may propose",
                "Check that all members run compatible versions,"
                        + " and that no other process uses a member's certificate.");
    }

    // Checkpoint transfers

    static RegistryException checkpointStalled(long timeoutMs) {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "the checkpoint transfer timed out: no data was received for " + timeoutMs / 1_000 + " s",
                "Check the network, and the disk of the sending member.");
    }

    static RegistryException shuttingDown() {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED, "this node is shutting down", "Retry on another node.");
    }

    static RegistryException receiverTooOld(int level) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the quorum has reached feature level " + level + ", which this member's version does not support",
                "Upgrade this member to the version of the others.");
    }

    static RegistryException senderBusy() {
        return RegistryException.of(
                ErrorCode.OVERLOADED,
                "the node sends one checkpoint (a copy of its data) at a time, and another member is fetching one",
                "Retry when that transfer has finished.");
    }

    static RegistryException senderCorrupted() {
        return RegistryException.of(
                ErrorCode.CORRUPTION,
                "the sending member's store is corrupted",
                "Fetch the checkpoint from another member.");
    }

    static RegistryException checkpointNotSent(Exception cause) {
        return RegistryException.of(
                ErrorCode.INTERNAL,
                "the checkpoint (a copy of the data for a member that is catching up) could not be sent",
                "See the log of the sending member.",
                cause);
    }
}
