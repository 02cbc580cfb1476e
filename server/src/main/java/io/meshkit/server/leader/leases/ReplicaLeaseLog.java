package io.meshkit.server.leader.leases;

import io.meshkit.domain.Commands;
import io.meshkit.raft.Replica;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.SettleLeasesRequest;
import java.util.concurrent.CompletableFuture;

/**
 * Adapts the Raft {@link Replica} to the {@link LeaseLog} interface, through which the {@link Lessor} (the leader's
 * lease manager) confirms its leadership and proposes lease expiries.
 */
public final class ReplicaLeaseLog implements LeaseLog {
    /** The actor in the audit history when leases end. */
    public static final String PRINCIPAL = "system:lessor";

    private final Replica replica;

    public ReplicaLeaseLog(Replica replica) {
        this.replica = replica;
    }

    @Override
    public boolean isLeader() {
        return replica.isLeader();
    }

    @Override
    public boolean hasLeader() {
        return replica.leader().isPresent();
    }

    @Override
    public long term() {
        return replica.currentTerm();
    }

    @Override
    public CompletableFuture<Void> confirm(long timeoutMs) {
        return replica.awaitCommitted(timeoutMs);
    }

    @Override
    public CompletableFuture<CommandOutcome> propose(SettleLeasesRequest request, long timeoutMs) {
        return replica.propose(Commands.wrapAsSystem(request, PRINCIPAL), timeoutMs);
    }

    @Override
    public StoreSnapshot snapshot() {
        return replica.snapshot();
    }
}
