package io.meshkit.domain.rebalance;

import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts the moves of a plan by what has become of them, and finds those that are impossible. */
public final class PlanMoves {
    /** The stored detail of a move that was skipped because its plan was cancelled. */
    static final String CANCELLED = "the plan was cancelled";

    private PlanMoves() {}

    /** Returns a text such as "3 of 12 moved, 2 skipped, 7 cancelled". */
    public static String describe(RebalancePlan plan) {
        List<String> outcomes =
                plan.getMovesList().stream().map(PlanMoves::outcome).toList();
        Stream<String> others = Stream.of("moving", "pending", "skipped", "cancelled", "failed")
                .filter(outcomes::contains)
                .map(outcome -> ", " + Collections.frequency(outcomes, outcome) + " " + outcome);
        return Collections.frequency(outcomes, "done") + " of " + outcomes.size() + " moved"
                + others.collect(Collectors.joining());
    }

    /** Returns the plan with the moves that are impossible now marked as skipped. */
    public static RebalancePlan withImpossibleSkipped(StoreView view, RebalancePlan plan, long nowMs) {
        return PlanSteps.forecast(view, plan, nowMs, FeatureLevel.of(StateRows.read(view)));
    }

    private static String outcome(RebalanceMove move) {
        return move.getDetail().equals(CANCELLED)
                ? "cancelled"
                : move.getState().name().toLowerCase(Locale.ROOT);
    }
}
