package io.meshkit.server.quorum.members;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.NodeId;

/** Creates the errors of membership changes, rejoining and upgrades. */
final class MemberErrors {
    static final String NEW_ID_HINT = "Move the node's data directory aside,"
            + " and add it under an id that has never been used in this quorum.";

    private MemberErrors() {}

    static RegistryException notLeader(NodeId self) {
        return RegistryException.of(ErrorCode.NO_LEADER, self + " is not the leader", "Retry on the leader.");
    }

    static RegistryException changeNotCommitted() {
        return RegistryException.precondition(
                "an earlier membership change is still in progress", "Retry in a moment.");
    }

    static RegistryException invalidNodeId(String field, String id) {
        return RegistryException.invalidField(
                field,
                "'" + id + "' is not a valid node id",
                "Use 1 to 63 letters, digits, dots, underscores or hyphens, starting with a letter or digit.");
    }
}
