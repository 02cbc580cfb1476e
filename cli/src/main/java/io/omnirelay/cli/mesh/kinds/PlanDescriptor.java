package io.omnirelay.cli.mesh.kinds;

import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.omnirelay.cli.mesh.tables.RebalanceTexts;
import io.omnirelay.cli.output.Names;

/** Rebalance plans: lists of shard moves. */
final class PlanDescriptor extends RecordDescriptor<RebalancePlan> {

    PlanDescriptor() {
        key("id", "PLAN", "The plan's id.");

        verb(
                "list",
                RebalanceServiceGrpc::getListRebalancePlansMethod,
                "Lists open plans and the most recent finished ones.");

        verb("approve", RebalanceServiceGrpc::getApproveRebalancePlanMethod);
        verb("pause", RebalanceServiceGrpc::getPauseRebalancePlanMethod);
        verb("resume", RebalanceServiceGrpc::getResumeRebalancePlanMethod);
        confirmed("cancel", "cancel", RebalanceServiceGrpc::getCancelRebalancePlanMethod);
        confirmed("rollback", "roll back", RebalanceServiceGrpc::getRollbackRebalancePlanMethod);
        filter("-n --namespace NAMESPACE", "namespace");
        filter("--state STATE", "states", "Filter by state: pending, executing, paused, completed, failed, cancelled.")
                .commaSeparated();

        columns.name("PLAN", RebalancePlan::getId)
                .state("STATE", plan -> Names.format(plan.getState()))
                .important(
                        "MOVES",
                        plan -> RebalanceTexts.countMoves(plan, RebalanceMove.State.DONE) + "/" + plan.getMovesCount())
                .number("FAILED", plan -> RebalanceTexts.countMoves(plan, RebalanceMove.State.FAILED))
                .text("MADE", plan -> Names.format(plan.getCreatedAt()))
                .text("BY", RebalancePlan::getCreatedBy)
                .text("ENDED", plan -> Names.format(plan.getEndedAt()))
                .text("TAKES-BACK", RebalancePlan::getRollbackOf);
    }
}
