package io.meshkit.domain.rebalance;

import static io.meshkit.domain.rebalance.RebalancePlanKind.REBALANCE_PLAN;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.records.RecordHandlerWrapper;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalancePlanState;
import io.meshkit.v1.RollbackRebalancePlanRequest;
import java.util.List;

/**
 * Handles RollbackRebalancePlan. It ends the given plan (a list of shard moves) if that is still open, and creates a
 * new plan that reverses every move that was completed or started. The new plan executes at once, without approval or
 * the hourly limit on moves.
 *
 * <p>Some texts here become replicated data, and must keep the wording listed in {@code stored-texts.txt}.
 */
final class RollbackPlanHandler extends RecordHandlerWrapper<RollbackRebalancePlanRequest, RebalancePlan> {
    RollbackPlanHandler() {
        super(PlanHandlers.handler(
                RollbackRebalancePlanRequest.getDefaultInstance(),
                RollbackRebalancePlanRequest::getId,
                (context, request, plan) -> {
                    ErrorDetail openPlanError =
                            PlanHandlers.checkNoOtherOpenPlan(context, plan.getNamespace(), plan.getId());
                    if (openPlanError != null) {
                        return Decision.refuse(openPlanError);
                    }
                    if (reverseMoves(plan).isEmpty()) {
                        return Decision.refuse(Errors.precondition(
                                "rebalance plan " + plan.getId() + " has moved nothing, so it cannot be rolled back",
                                plan.hasEndedAt() ? "No action is needed." : "Cancel it instead."));
                    }
                    return Decision.put(plan.hasEndedAt() ? plan : endNow(context, plan));
                }));
    }

    /** A caller whose permissions are limited to certain namespaces may use this RPC. */
    @Override
    public boolean allowsLimitedBindings() {
        return true;
    }

    @Override
    public HandlerReply decide(CommandContext context, RollbackRebalancePlanRequest request) {
        RebalancePlan plan = REBALANCE_PLAN.get(context.view(), REBALANCE_PLAN.ref(request.getId()));
        // The wrapped handler, defined in the constructor, validates the request and ends the old plan.
        HandlerReply reply = wrapped.decide(context, request);
        if (plan == null || reply instanceof HandlerReply.Rejected) {
            return reply;
        }
        // Store the reverse plan. "Forced" exempts it from the policy's limits on the number and timing of moves.
        return CreatePlanHandler.store(
                context,
                CreatePlanHandler.newPlan(context, plan.getNamespace())
                        .setState(RebalancePlanState.REBALANCE_PLAN_STATE_EXECUTING)
                        .setStartedAt(context.time())
                        .setApprovedBy(context.principal())
                        .setRollbackOf(plan.getId())
                        .setForced(true)
                        .addAllMoves(reverseMoves(plan))
                        .build());
    }

    /** Ends the plan at once. Moves in progress are marked as skipped, because the new plan reverses them. */
    private static RebalancePlan endNow(CommandContext context, RebalancePlan plan) {
        RebalancePlan.Builder endedPlan = PlanHandlers.withPendingMovesCancelled(context, plan).toBuilder()
                .setEndedAt(context.time());
        for (RebalanceMove.Builder move : endedPlan.getMovesBuilderList()) {
            if (move.getState() == RebalanceMove.State.MOVING) {
                move.setState(RebalanceMove.State.SKIPPED).setDetail("the plan was rolled back");
            }
        }
        return endedPlan.build();
    }

    /** Returns the reverse of each move that is done or in progress. */
    private static List<RebalanceMove> reverseMoves(RebalancePlan plan) {
        return plan.getMovesList().stream()
                .filter(move -> !move.getFromNodeId().isEmpty())
                .filter(move ->
                        move.getState() == RebalanceMove.State.DONE || move.getState() == RebalanceMove.State.MOVING)
                .map(move -> RebalanceMove.newBuilder()
                        .setShardId(move.getShardId())
                        .setFromNodeId(move.getToNodeId())
                        .setToNodeId(move.getFromNodeId())
                        .setReason("takes back " + plan.getId())
                        .setOwnerEpoch(move.getOwnerEpoch())
                        .build())
                .toList();
    }
}
