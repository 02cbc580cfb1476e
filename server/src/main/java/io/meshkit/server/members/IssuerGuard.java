package io.meshkit.server.members;

import io.meshkit.raft.NodeId;

/** Keeps the quorum able to issue certificates while its members change. Thread: any; blocks. */
public interface IssuerGuard {
    /** Tells a new member to fetch the issuing keys now. Never fails: the member also does so by itself. */
    void added(NodeId member);

    /** @throws io.meshkit.api.RegistryException PRECONDITION_FAILED if no other member could issue certificates */
    void requireAnotherIssuer(NodeId leaver);
}
