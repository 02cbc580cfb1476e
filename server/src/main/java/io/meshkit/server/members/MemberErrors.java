package io.meshkit.server.members;

import static io.meshkit.server.rpc.validation.RequestErrors.invalid;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.raft.Member;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.StartupException;
import io.meshkit.v1.QuorumChange;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.util.Collection;
import java.util.List;

/** Creates the errors of membership changes, rejoining and upgrades. */
final class MemberErrors {
    private static final String NEW_ID_HINT = "Move the node's data directory aside,"
            + " and add it under an id that has never been used in this quorum.";
    private static final String STATUS_HINT = "To check the members, run: omnirelay quorum status";

    private MemberErrors() {}

    // All membership changes

    static RegistryException notLeader(NodeId self) {
        return RegistryException.of(ErrorCode.NO_LEADER, self + " is not the leader", "Retry on the leader.");
    }

    static RegistryException unknownChange() {
        return invalid(
                "change",
                "the leader's version does not support this kind of membership change",
                "Upgrade all members.");
    }

    static RegistryException changeInProgress(QuorumChange change) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "a membership change is in progress: " + change.getKind() + " " + change.getNode() + ", "
                        + change.getPhase(),
                "Wait for it to finish, then retry. If a joining node cannot catch up, stop that node."
                        + " To see the progress, run: omnirelay quorum members list");
    }

    static RegistryException changeNotCommitted() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "an earlier membership change is still in progress",
                "Retry in a moment.");
    }

    static RegistryException invalidNodeId(String field, String id) {
        return invalid(
                field,
                "'" + id + "' is not a valid node id",
                "Use 1 to 63 letters, digits, dots, underscores or hyphens, starting with a letter or digit.");
    }

    static RegistryException invalidAddress(String field, String text) {
        return invalid(
                field,
                field + " '" + text + "' is not a valid host:port",
                "Specify the member's host and the port of that listener, from 1 to 65535.");
    }

    static RegistryException wildcardAddress(String field, String text) {
        return invalid(
                field,
                field + " '" + text + "' is a wildcard address",
                "Specify the host at which others reach the member, such as registry-4.example.");
    }

    // Adding a member

    static RegistryException unreachable(Member member) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                member.id() + " does not answer at " + member.addresses().node(),
                "Retry if the node is still starting. If it is running, check the address and the"
                        + " firewall. It must be started with node.initial-state:"
                        + " join and a member certificate of this quorum for its node id.");
    }

    static RegistryException versionTooOld(NodeId node, int supportedLevel, int level) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                node + " supports only feature level " + supportedLevel + ", but the quorum is at level " + level,
                "Upgrade it to the version of the other members.");
    }

    static RegistryException alreadyMember(Member member) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                member.id() + " is already a member, at " + member.address(),
                "Give the new node a different id.");
    }

    static RegistryException beingRepaired(NodeId id) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                id + " is already a member, and is being repaired",
                "Do not add it again: it rejoins automatically once it is running."
                        + " Its log shows what it is waiting for.");
    }

    static RegistryException idUsedBefore(NodeId id) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                id + " was a member of the quorum before, and node ids cannot be reused",
                NEW_ID_HINT);
    }

    static RegistryException addressInUse(NodeId joining, NodeId existing) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                "the address of " + joining + " is already used by " + existing,
                "Give the new node different ports, or remove " + existing + " first.");
    }

    // Removing a member

    static RegistryException notMember(NodeId node, Roster roster) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND, node + " is not a member of the quorum", "Specify one of " + roster.ids() + ".");
    }

    static RegistryException removingLeader(NodeId node) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot remove " + node + " while it is the leader",
                "Transfer leadership first: omnirelay quorum transfer-leadership");
    }

    static RegistryException noMajorityWithout(NodeId node, List<NodeId> unavailable, List<NodeId> remaining) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot remove " + node + ", because the quorum would have no majority: of the remaining members "
                        + remaining + ", " + unavailable + " do not answer or are being repaired",
                "Start the unavailable members, or remove them first, one at a time.");
    }

    // Starting and rejoining

    static StartupException quorumUnreachable(Collection<NodeId> tried) {
        return new StartupException(
                "cannot join, because no member of the quorum answers; tried " + tried,
                "List a running member in the setting 'members', make sure that its node port is reachable,"
                        + " and check that the quorum trusts this node's tls.raft.certificate.");
    }

    static StartupException joiningWithUsedId(NodeId self) {
        return new StartupException(
                self + " cannot join as a new node: it is or was a member of the quorum,"
                        + " but its data directory is empty",
                "Check that the right volume is mounted. If the data is lost, remove the member and join under an id that has never been"
                        + " used in this quorum.");
    }

    static StartupException dataDirectoryUnusable(IOException cause) {
        return new StartupException(
                "the data directory cannot be used: " + FileErrors.describe(cause),
                "Check the disk and the directory's owner, and start the node again.",
                cause);
    }

    static StartupException rejoinInterrupted() {
        return new StartupException("interrupted while waiting for the other members", "Start the node again.");
    }

    static RegistryException othersHaveNoLeader() {
        return RegistryException.of(ErrorCode.NO_LEADER, "the other members answer, but have no leader", STATUS_HINT);
    }

    /** The advice is part of the message, because only the message is logged. */
    static RegistryException othersUnreachable(List<String> failures) {
        return RegistryException.of(
                ErrorCode.NO_LEADER,
                String.join(", and ", failures) + ". Start the members that are down, or check the network."
                        + " If omnirelay quorum status shows that they are ready,"
                        + " check this node's certificate. If they have lost their data too,"
                        + " see \"A lost majority\" in docs/operations/recovery.md",
                STATUS_HINT);
    }

    static RegistryException staleLeader(NodeId self, NodeId rejoining) {
        return RegistryException.of(
                ErrorCode.NO_LEADER,
                rejoining + " cannot rejoin through " + self + ", which is no longer the leader",
                "Retry on the current leader.");
    }

    static RegistryException removed(NodeId id) {
        return RegistryException.of(ErrorCode.FORBIDDEN, id + " was removed from the quorum", NEW_ID_HINT);
    }

    // Upgrades

    static RegistryException cannotFinalize(int currentLevel, List<String> problems) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot raise the feature level above " + currentLevel + ": " + String.join("; ", problems),
                "Upgrade or start those members, or remove them from the quorum. Then retry.");
    }

    static RegistryException raisingLevel() {
        return RegistryException.of(
                ErrorCode.NO_QUORUM,
                "the quorum is starting, and has not reached feature level " + FeatureLevel.OLDEST_SERVED + " yet",
                "Retry in a moment. If this persists, run: omnirelay quorum status");
    }

    static RegistryException membersBlockUpgrade(int level, List<String> problems) {
        return RegistryException.of(
                ErrorCode.NO_QUORUM,
                levelNotServed(level) + String.join("; ", problems),
                "Upgrade or start those members, or remove them from the quorum. It then raises its level by itself.");
    }

    static RegistryException restoreBlocksUpgrade(int level) {
        return RegistryException.of(
                ErrorCode.NO_QUORUM,
                levelNotServed(level) + "a restore is unfinished",
                "Start the members with their former version and finish the restore, or create a new quorum from the"
                        + " backup with: omnirelay quorum recover --help");
    }

    private static String levelNotServed(int level) {
        return "the quorum is at feature level " + level + ", and this version serves it only at level "
                + FeatureLevel.OLDEST_SERVED + " or higher. It cannot raise its level, because ";
    }
}
