package io.meshkit.jepsen.nemesis;

import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.workload.OwnedShards;
import io.meshkit.v1.ListRebalancePlansRequest;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalanceServiceGrpc;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Kills the Raft leader of a test cluster while a shard rebalancing plan is in progress. Each injection waits for a
 * plan in a state (pending, executing and so on) in which the leader has not been killed yet, so that all states are
 * tested in turn. The evidence that the fault took effect is the process's exit code.
 */
final class PlanNemesis implements Nemesis {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
    private static final long PLAN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long POLL_INTERVAL_MS = 10;

    private final Set<State> untestedStates = EnumSet.allOf(State.class);

    private enum State {
        PENDING,
        EXECUTING,
        PAUSED,
        /** Cancelled, with moves still in progress. */
        CANCELLED,
        /** Executing the rollback of another plan. */
        ROLLING_BACK;

        static @Nullable State fromPlan(RebalancePlan plan) {
            if (plan.hasEndedAt()) {
                return null;
            }
            return switch (plan.getState()) {
                case REBALANCE_PLAN_STATE_PENDING -> PENDING;
                case REBALANCE_PLAN_STATE_EXECUTING -> plan.getRollbackOf().isEmpty() ? EXECUTING : ROLLING_BACK;
                case REBALANCE_PLAN_STATE_PAUSED -> PAUSED;
                case REBALANCE_PLAN_STATE_CANCELLED -> CANCELLED;
                default -> null;
            };
        }

        String describe() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    @Override
    public String name() {
        return "kill:plan";
    }

    @Override
    public List<String> requiredWorkloads() {
        return List.of(Nemeses.OWNERSHIP_WORKLOAD);
    }

    @Override
    public Injection inject(FaultContext context) throws InterruptedException {
        if (untestedStates.isEmpty()) {
            untestedStates.addAll(EnumSet.allOf(State.class));
        }
        long start = System.nanoTime();
        while (System.nanoTime() - start < PLAN_TIMEOUT_NANOS) {
            String leader = context.cluster().leader();
            State state = leader.isEmpty() ? null : findUntestedState(context);
            if (state != null) {
                Node victim = context.cluster().node(leader);
                boolean killed = victim.kill();
                untestedStates.remove(state);
                // The lambda heals the fault, and reports how often it took effect: once if the process was killed.
                return new Injection(leader + " while a plan is " + state.describe(), () -> {
                    victim.start();
                    return Evidence.of("leader ended by SIGKILL while a plan was " + state.describe(), killed ? 1 : 0);
                });
            }
            Thread.sleep(POLL_INTERVAL_MS);
        }
        return new Injection(
                "none", () -> Evidence.noEffect("no plan reached one of the untested states: " + untestedStates));
    }

    /** Returns an untested state that some current plan is in, or null if there is none. */
    private @Nullable State findUntestedState(FaultContext context) {
        try {
            return context
                    .cluster()
                    .adminClient()
                    .call(
                            RebalanceServiceGrpc.getListRebalancePlansMethod(),
                            ListRebalancePlansRequest.newBuilder()
                                    .setNamespace(OwnedShards.NAMESPACE)
                                    .build(),
                            CallSettings.DEFAULT.withDeadline(CALL_TIMEOUT))
                    .getRebalancePlansList()
                    .stream()
                    .map(State::fromPlan)
                    .filter(state -> state != null && untestedStates.contains(state))
                    .findFirst()
                    .orElse(null);
        } catch (RegistryException e) {
            return null;
        }
    }
}
