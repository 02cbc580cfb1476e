package io.omnirelay.cli.mesh.shards;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ListRebalancePlansRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the argument of a {@code mesh shards rebalance} command to the id of a rebalance plan, which is a list of
 * shard moves. The argument is a plan id, a namespace, or absent. A plan is <em>open</em> until it has ended.
 */
final class PlanSelector {
    /** A plan id has the form NAMESPACE.NUMBER. */
    private static final Pattern PLAN_ID = Pattern.compile(".+\\.\\d+");

    private PlanSelector() {}

    /**
     * Returns the given plan id, or else the id of the only open plan.
     *
     * @param argument a plan id, a namespace, or null for all namespaces
     * @throws RegistryException if no plan is open, or more than one
     */
    static String open(Session session, @Nullable String argument) {
        return argument != null && isId(argument)
                ? argument
                : requireSingle(open(listPlans(session, argument)), argument);
    }

    /** Like {@link #open}, but falls back to the namespace's newest plan if none is open. */
    static String openOrNewest(Session session, @Nullable String argument) {
        if (argument != null && isId(argument)) {
            return argument;
        }
        List<RebalancePlan> plans = listPlans(session, argument);
        List<RebalancePlan> openPlans = open(plans);
        return openPlans.isEmpty() && argument != null
                ? plans.stream()
                        .max(Comparator.comparingLong(plan -> plan.getMeta().getCreateRevision()))
                        .map(RebalancePlan::getId)
                        .orElseThrow(() -> noneOpen(argument))
                : requireSingle(openPlans, argument);
    }

    private static boolean isId(String argument) {
        return PLAN_ID.matcher(argument).matches();
    }

    private static List<RebalancePlan> listPlans(Session session, @Nullable String namespace) {
        return session.visible()
                .list(
                        RebalanceServiceGrpc.getListRebalancePlansMethod(),
                        ListRebalancePlansRequest.newBuilder()
                                .setPage(PageRequest.newBuilder().setSize(100))
                                .setNamespace(Texts.orEmpty(namespace))
                                .build(),
                        RebalancePlan.class)
                .toList();
    }

    /** Returns the plans that have not ended. */
    private static List<RebalancePlan> open(List<RebalancePlan> plans) {
        return plans.stream().filter(plan -> !plan.hasEndedAt()).toList();
    }

    private static String requireSingle(List<RebalancePlan> openPlans, @Nullable String namespace) {
        if (openPlans.isEmpty()) {
            throw noneOpen(namespace);
        }
        if (openPlans.size() > 1) {
            throw RegistryException.invalid(
                    "there are several unfinished rebalance plans: "
                            + openPlans.stream().map(RebalancePlan::getId).collect(Collectors.joining(", ")),
                    "Specify one of them.");
        }
        return openPlans.getFirst().getId();
    }

    private static RegistryException noneOpen(@Nullable String namespace) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "there is no unfinished rebalance plan" + (namespace == null ? "" : " in namespace " + namespace),
                "To list finished plans, run omnirelay mesh shards rebalance list. To create a plan, run: omnirelay"
                        + " mesh shards rebalance plan NAMESPACE");
    }
}
