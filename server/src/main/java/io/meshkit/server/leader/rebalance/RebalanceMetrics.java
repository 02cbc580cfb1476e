package io.meshkit.server.leader.rebalance;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.domain.Applied;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.runtime.telemetry.Buckets;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.RecordChange;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The metrics of shard rebalancing. Every node counts plans as it applies entries. The gauges of namespaces and shards
 * are set only on the Raft leader, and are 0 elsewhere. Thread-safe.
 */
public final class RebalanceMetrics {
    private static final String STATE_PREFIX = "REBALANCE_STATE_";

    private final Map<String, RebalanceStatus> statuses = new ConcurrentHashMap<>();
    private final NamespaceSeries namespaceSeries;
    private final Counter approvals;
    private final Buckets durations;

    public RebalanceMetrics(MetricRegistry registry) {
        this.namespaceSeries = new NamespaceSeries(registry);
        this.approvals = registry.counter("meshkit_rebalance_plan_approvals_total");
        this.durations = registry.register("meshkit_rebalance_duration_seconds", Buckets.longDurations());
        for (RebalanceState state : RebalanceState.values()) {
            if (state != RebalanceState.REBALANCE_STATE_UNSPECIFIED && state != RebalanceState.UNRECOGNIZED) {
                String name = state.name().substring(STATE_PREFIX.length()).toLowerCase(Locale.ROOT);
                registry.register("meshkit_rebalance_state{state=\"" + name + "\"}", (Gauge<Number>)
                        () -> statuses.values().stream()
                                .filter(status -> status.getState() == state)
                                .count());
            }
        }
        registry.register("meshkit_rebalance_shards_in_flight", (Gauge<Number>) () -> statuses.values().stream()
                .mapToLong(RebalanceStatus::getMovingShards)
                .sum());
        registry.register("meshkit_rebalance_shards_unowned", (Gauge<Number>) () -> statuses.values().stream()
                .mapToLong(RebalanceStatus::getUnownedShards)
                .sum());
        registry.register("meshkit_rebalance_shards_unserved", (Gauge<Number>) () -> statuses.values().stream()
                .mapToLong(RebalanceStatus::getUnservedShards)
                .sum());
    }

    void updateStatus(RebalanceStatus status) {
        // The per-peer loads are not needed for metrics.
        statuses.put(status.getNamespace(), status.toBuilder().clearLoads().build());
        namespaceSeries.update(status);
    }

    void clearStatus(String namespace) {
        statuses.remove(namespace);
        namespaceSeries.remove(namespace);
    }

    void clearStatus() {
        statuses.clear();
        namespaceSeries.clear();
    }

    void recordApplied(Applied applied) {
        for (AuditEntry entry : applied.entries()) {
            if (entry.getVerb().equals("ApproveRebalancePlan")) {
                approvals.inc();
            }
            for (RecordChange change : entry.getChangesList()) {
                if (change.getAfter().hasRebalancePlan()
                        && change.getAfter().getRebalancePlan().hasEndedAt()
                        && !change.getBefore().getRebalancePlan().hasEndedAt()) {
                    recordDuration(change.getAfter().getRebalancePlan());
                }
            }
        }
    }

    private void recordDuration(RebalancePlan plan) {
        if (plan.hasStartedAt()) {
            durations.record(Times.unixMs(plan.getEndedAt()) - Times.unixMs(plan.getStartedAt()));
        }
    }
}
