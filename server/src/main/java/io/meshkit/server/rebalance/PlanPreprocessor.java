package io.meshkit.server.rebalance;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.rebalance.Rebalancing;
import io.meshkit.raft.Replica;
import io.meshkit.server.access.Principal;
import io.meshkit.server.rpc.NodeRpcHandlers;
import io.meshkit.server.rpc.ReadHeap;
import io.meshkit.server.rpc.RequestPreprocessors;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.CreateRebalancePlanRequest;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Preprocesses CreateRebalancePlan requests, which plan moves of shards between workers. The node that receives a
 * request computes the moves and stores them in the request's field {@code found}, before the request enters the Raft
 * log. With many shards, computing them in the state machine would take too long. Moves that have become invalid by
 * then are skipped when the plan is executed.
 */
public final class PlanPreprocessor {
    private final Replica replica;

    private PlanPreprocessor(Replica replica) {
        this.replica = replica;
    }

    /** Returns the preprocessor, keyed by the full name of the request message. */
    public static Map<String, RequestPreprocessors.Preprocessor> preprocessors(Replica replica) {
        return Map.of(
                NodeRpcHandlers.handlerKey(CreateRebalancePlanRequest.getDefaultInstance()),
                new PlanPreprocessor(replica)::addComputedMoves);
    }

    private RequestPreprocessors.PreprocessedRequest addComputedMoves(Message request, Principal principal) {
        CreateRebalancePlanRequest planRequest = (CreateRebalancePlanRequest) request;
        if (planRequest.hasFound()) {
            throw RegistryException.invalidField(
                    "found",
                    "the request must not set the field 'found', which the registry computes",
                    "Omit it. To specify your own moves, use the field 'moves'.");
        }
        try (StoreSnapshot view = replica.snapshot();
                ReadHeap memory = new ReadHeap()) {
            // If the request lists its own moves, only the resulting load of each worker is computed. The identity
            // function leaves the response unchanged.
            return new RequestPreprocessors.PreprocessedRequest(
                    planRequest.toBuilder()
                            .setFound(
                                    planRequest.getMovesCount() == 0
                                            ? Rebalancing.computeMoves(
                                                    view, planRequest.getNamespace(), planRequest.getForce(), memory)
                                            : Rebalancing.previewMoves(
                                                    view,
                                                    planRequest.getNamespace(),
                                                    planRequest.getMovesList(),
                                                    memory))
                            .build(),
                    UnaryOperator.identity());
        }
    }
}
