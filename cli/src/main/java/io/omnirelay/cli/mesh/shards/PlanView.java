package io.omnirelay.cli.mesh.shards;

import io.meshkit.domain.rebalance.PlanMoves;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalancePlanState;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.cli.mesh.tables.RebalanceTexts;
import io.omnirelay.cli.mesh.watch.AbstractWatchView;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Progress;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Prints the progress of a rebalance plan for {@code mesh shards rebalance watch}: a row per finished shard move, a
 * progress bar, and a final summary.
 */
final class PlanView extends AbstractWatchView {
    private final TextTable<RebalanceMove>.Printer printer;
    private final Progress progress;
    private final Set<String> reportedShardIds = new HashSet<>();
    private @Nullable RebalancePlan plan;

    PlanView(Streams streams) {
        super(streams);
        this.printer = RebalanceTexts.MOVES.printer(streams);
        this.progress = new Progress(streams);
    }

    @Override
    public void onMessage(WatchResponse message) {
        PlanWatch.plans(message).forEach(updatedPlan -> {
            // In the initial state, print only the failed moves. After that, print every move that finishes.
            boolean isUpdate = plan != null;
            plan = updatedPlan;
            for (RebalanceMove move : updatedPlan.getMovesList()) {
                if (hasEnded(move)
                        && reportedShardIds.add(move.getShardId())
                        && (isUpdate || move.getState() == RebalanceMove.State.FAILED)) {
                    progress.clear();
                    printer.add(move);
                }
            }
            if (message.hasChange()) {
                printer.finishIfAny();
            }
        });
        onIdle();
    }

    private static boolean hasEnded(RebalanceMove move) {
        return move.getState() != RebalanceMove.State.PENDING && move.getState() != RebalanceMove.State.MOVING;
    }

    /** Redraws the progress bar. */
    @Override
    public void onIdle() {
        if (plan == null) {
            return;
        }
        String state = plan.getState() == RebalancePlanState.REBALANCE_PLAN_STATE_PENDING
                ? "awaiting approval"
                : Names.format(plan.getState());
        progress.show(Progress.formatBar(plan.getId(), RebalanceTexts.countFinished(plan), plan.getMovesCount()) + "  "
                + state + ", " + RebalanceTexts.countMoves(plan, RebalanceMove.State.MOVING) + " moving");
    }

    @Override
    public void onEnd() {
        progress.clear();
        printer.finishIfAny();
        if (plan != null) {
            streams()
                    .out()
                    .println("plan " + plan.getId() + ": " + Names.format(plan.getState()) + ", "
                            + PlanMoves.describe(plan));
        }
    }
}
