package io.omnirelay.cli.mesh.shards;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ResyncReason;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.WatchRun;
import io.omnirelay.cli.mesh.watch.LineView;
import io.omnirelay.cli.mesh.watch.WatchView;
import io.omnirelay.cli.output.Format;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code mesh shards rebalance watch}. It passes the watch messages of one rebalance plan (a list of shard
 * moves) to an output view, stops when the plan has ended, and derives the exit code from the plan's final state.
 */
final class PlanWatch implements WatchView {
    private static final int MOVES_FAILED_EXIT_CODE = 1;
    private static final int INTERRUPTED_EXIT_CODE = 130;

    private final String planId;
    private final WatchView view;
    private @Nullable RebalancePlan plan;
    /** True once the watch has delivered its complete initial state. */
    private boolean isSynced;

    private PlanWatch(String planId, WatchView view) {
        this.planId = planId;
        this.view = view;
    }

    /** Shows the plan's progress, and returns an exit code that reflects how the plan ended. */
    static int run(MeshCommand mesh, String planId) {
        Format format = mesh.global().format();
        PlanWatch watch = new PlanWatch(
                planId, format == Format.TABLE ? new PlanView(mesh.streams()) : new LineView(mesh.streams(), format));
        int exitCode = WatchRun.run(
                mesh,
                WatchRequest.newBuilder()
                        .addKinds("rebalance_plan")
                        .setName(planId)
                        .build(),
                WatchRun.OnCompaction.RELOAD,
                watch);
        return exitCode == 0 ? watch.exitCode() : exitCode;
    }

    /** Returns the versions of the plan that a watch message contains, oldest first. */
    static Stream<RebalancePlan> plans(WatchResponse message) {
        return switch (message.getEventCase()) {
            case STATE -> message.getState().getRecordsList().stream().map(record -> record.getRebalancePlan());
            case CHANGE ->
                message.getChange().getEventsList().stream()
                        .filter(WatchEvent::hasRecord)
                        .map(event -> event.getRecord().getRebalancePlan());
            default -> Stream.empty();
        };
    }

    private int exitCode() {
        if (plan == null) {
            // The watch ended before its initial state arrived, so it is unknown whether the plan exists.
            if (!isSynced) {
                return 0;
            }
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    "rebalance plan " + planId + " not found",
                    "To list the plans, run: omnirelay mesh shards rebalance list");
        }
        return switch (plan.getState()) {
            case REBALANCE_PLAN_STATE_FAILED -> MOVES_FAILED_EXIT_CODE;
            case REBALANCE_PLAN_STATE_CANCELLED -> ErrorCode.PRECONDITION_FAILED.exitCode();
            default -> 0;
        };
    }

    @Override
    public boolean isDone() {
        return isSynced && (plan == null || plan.hasEndedAt());
    }

    @Override
    public int interruptedExitCode() {
        return INTERRUPTED_EXIT_CODE;
    }

    @Override
    public void onMessage(WatchResponse message) {
        plans(message).forEach(updatedPlan -> plan = updatedPlan);
        isSynced |= message.hasSynced() || message.hasChange();
        view.onMessage(message);
    }

    @Override
    public void onResync(ResyncReason reason, String detail) {
        view.onResync(reason, detail);
    }

    @Override
    public void onConnected(String node) {
        view.onConnected(node);
    }

    @Override
    public void onDisconnected(RegistryException cause) {
        view.onDisconnected(cause);
    }

    @Override
    public void onIdle() {
        view.onIdle();
    }

    @Override
    public void onEnd() {
        view.onEnd();
    }
}
