package io.meshkit.server.leader.leases;

import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.SettleLeasesRequest;
import java.util.concurrent.CompletableFuture;

/**
 * The Raft operations that the {@link Lessor}, which manages lease expiry on the leader, needs from the replica.
 * Futures fail only with RegistryException. Implementations must be thread-safe.
 */
public interface LeaseLog {
    /** Returns true if this member believes that it is the leader. */
    boolean isLeader();

    /** Returns true if this member knows of a leader, which may be itself. */
    boolean hasLeader();

    /** Returns this member's current Raft term, which never decreases. */
    long term();

    /**
     * The read barrier. Completes when a majority has confirmed, in a round that began after this call, that this
     * member leads, and when everything acknowledged before this call is applied here.
     */
    CompletableFuture<Void> confirm(long timeoutMs);

    /**
     * Proposes a command that expires leases, renews them, or saves their remaining time. Completes once it is applied
     * on this member.
     */
    CompletableFuture<CommandOutcome> propose(SettleLeasesRequest request, long timeoutMs);

    /** Returns a snapshot of the applied state, which the caller must close. */
    StoreSnapshot snapshot();
}
