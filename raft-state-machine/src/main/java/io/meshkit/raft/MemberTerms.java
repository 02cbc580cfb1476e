package io.meshkit.raft;

import java.util.concurrent.CompletableFuture;

/** Asks other members for their term. */
public interface MemberTerms {
    /**
     * The member's current Raft term, read after this call was made. Fails if the member does not answer within the
     * timeout.
     */
    CompletableFuture<Long> currentTerm(NodeId member, long timeoutMs);
}
