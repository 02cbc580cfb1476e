package io.meshkit.domain.rebalance;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.shards.Eligibility;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import java.util.Locale;

/** The errors of rebalance plans. */
final class RebalanceErrors {
    private RebalanceErrors() {}

    // Creating a plan

    static ErrorDetail nothingToMove(String namespace) {
        return Errors.precondition(
                "no rebalance plan was created: no shard that has an owner needs to move in namespace " + namespace,
                "A plan includes a shard without an owner only if you specify its move: `omnirelay mesh shards"
                        + " rebalance plan " + namespace + " --move SHARD=NODE`."
                        + " To move other shards anyway, specify moves to peers other than their current owners,"
                        + " or lower the policy's tolerancePercent.");
    }

    static ErrorDetail shardNotFound(String field, String namespace, RebalanceMove requestedMove) {
        return Errors.missingReference(
                field + ".shardId",
                "shard",
                namespace + "/" + requestedMove.getShardId(),
                "To list the shards, run: omnirelay mesh shards list --namespace " + namespace);
    }

    static ErrorDetail nodeNotEligible(String field, RebalanceMove requestedMove, String refusal) {
        return Errors.ofField(
                ErrorCode.PRECONDITION_FAILED,
                field + ".toNodeId",
                "cannot move shard " + requestedMove.getShardId() + " to peer " + requestedMove.getToNodeId()
                        + ": the peer " + Eligibility.explain(refusal),
                "Choose another peer. To list the peers and their states, run: omnirelay mesh peers list");
    }

    // Existing plans

    static ErrorDetail planOutdated(RebalancePlan plan) {
        return Errors.precondition(
                "rebalance plan " + plan.getId()
                        + " is out of date: all of its shards have changed since it was created",
                "Cancel it, and create a new plan.");
    }

    static ErrorDetail illegalTransition(RebalancePlan plan, String action) {
        return Errors.precondition(
                "rebalance plan " + plan.getId() + " is " + stateName(plan) + " and cannot be " + action,
                plan.hasEndedAt()
                        ? "Create a new plan."
                        : "To see its state, run: omnirelay mesh shards rebalance status " + plan.getNamespace());
    }

    static ErrorDetail planStillOpen(String namespace, RebalancePlan openPlan) {
        return Errors.precondition(
                "namespace " + namespace + " already has the unfinished plan " + openPlan.getId(),
                "Cancel it, or let it finish. To see whether it must be approved or resumed, run:"
                        + " omnirelay mesh shards rebalance status " + namespace);
    }

    static ErrorDetail invalidPlanId(String id) {
        return Errors.invalid(
                "id", "invalid plan id " + Check.quote(id), "Use the form NAMESPACE.NUMBER, such as orders.1042.");
    }

    static ErrorDetail nothingToRollBack(RebalancePlan plan) {
        return Errors.precondition(
                "rebalance plan " + plan.getId() + " has moved nothing, so it cannot be rolled back",
                plan.hasEndedAt() ? "No action is needed." : "Cancel it instead.");
    }

    private static String stateName(RebalancePlan plan) {
        return plan.getState()
                .name()
                .substring("REBALANCE_PLAN_STATE_".length())
                .toLowerCase(Locale.ROOT);
    }
}
