package io.meshkit.server.leader.rebalance;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.rebalance.Rebalancing;
import io.meshkit.raft.Replica;
import io.meshkit.server.api.ReadHeap;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.PreprocessedRequest;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.CreateRebalancePlanRequest;

/**
 * Preprocesses CreateRebalancePlan requests, which plan moves of shards between workers. The node that receives a
 * request computes the moves and stores them in the request's field {@code found}, before the request enters the Raft
 * log. With many shards, computing them in the state machine would take too long. Moves that have become invalid by
 * then are skipped when the plan is executed.
 */
public final class PlanPreprocessor {
    private static final long BARRIER_TIMEOUT_MS = 10_000;

    private final Replica replica;
    private final ReadBarrier barrier;

    public PlanPreprocessor(Replica replica, ReadBarrier barrier) {
        this.replica = replica;
        this.barrier = barrier;
    }

    public static void addTo(RpcHandlers rpcs, Replica replica, ReadBarrier barrier) {
        rpcs.before(CreateRebalancePlanRequest.class, new PlanPreprocessor(replica, barrier)::addComputedMoves);
    }

    private PreprocessedRequest addComputedMoves(CreateRebalancePlanRequest request, Principal principal) {
        if (request.hasFound()) {
            throw RegistryException.invalidField(
                    "found",
                    "the request must not set the field 'found', which the registry computes",
                    "Omit it. To specify your own moves, use the field 'moves'.");
        }
        // A follower may not have applied the change that the caller has just made.
        barrier.confirm(Deadline.ofCall(BARRIER_TIMEOUT_MS));
        try (StoreSnapshot view = replica.snapshot();
                ReadHeap memory = new ReadHeap()) {
            // If the request lists its own moves, only the resulting load of each worker is computed. The identity
            // function leaves the response unchanged.
            return new PreprocessedRequest(request.toBuilder()
                    .setFound(
                            request.getMovesCount() == 0
                                    ? Rebalancing.computeMoves(view, request.getNamespace(), request.getForce(), memory)
                                    : Rebalancing.previewMoves(
                                            view, request.getNamespace(), request.getMovesList(), memory))
                    .build());
        }
    }
}
