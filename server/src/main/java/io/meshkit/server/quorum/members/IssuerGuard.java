package io.meshkit.server.quorum.members;

import io.meshkit.raft.NodeId;

/**
 * Hooks that the leader calls during a membership change, so that some member always holds the CA keys with which the
 * quorum issues certificates. Implementations must be thread-safe, and may block.
 */
public interface IssuerGuard {
    /** Asks a new member to fetch the CA keys now. Errors are ignored, because it also fetches them by itself. */
    void onMemberAdded(NodeId member);

    /**
     * Checks that the member can be removed.
     *
     * @throws io.meshkit.api.RegistryException PRECONDITION_FAILED if no other member could issue certificates
     */
    void requireAnotherIssuer(NodeId leavingMember);
}
