package io.meshkit.domain.rebalance;

import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rebalance plans (stored lists of shard moves) of a namespace. A plan is open until it gets an end time,
 * which happens once none of its moves is in progress. A namespace has at most one open plan.
 */
final class Plans {
    private static final long HOUR_MS = 3_600_000;

    private Plans() {}

    /** Returns the namespace's plans, oldest first. */
    static List<RebalancePlan> list(StoreView view, String namespace) {
        List<RebalancePlan> plans = new ArrayList<>();
        RebalancePlanKind.REBALANCE_PLAN.forEach(
                view, RebalancePlanKind.namespacePrefix(namespace), Integer.MAX_VALUE, plans::add);
        plans.sort(Comparator.comparingLong(plan -> plan.getMeta().getCreateRevision()));
        return plans;
    }

    static boolean isOpen(RebalancePlan plan) {
        return !plan.hasEndedAt();
    }

    static @Nullable RebalancePlan findOpen(List<RebalancePlan> plans) {
        return plans.stream().filter(Plans::isOpen).findFirst().orElse(null);
    }

    /** Counts the moves that started within the last hour. */
    static long startedWithinHour(List<RebalancePlan> plans, long nowMs) {
        return plans.stream()
                .flatMap(plan -> plan.getMovesList().stream())
                .filter(RebalanceMove::hasStartedAt)
                .filter(move -> Times.unixMs(move.getStartedAt()) > nowMs - HOUR_MS)
                .count();
    }
}
