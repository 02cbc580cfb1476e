package io.meshkit.server.leader.leases;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Applied;
import io.meshkit.domain.leadership.Fencing;
import io.meshkit.server.runtime.telemetry.Buckets;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.RecordChange;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The metrics of leases and of leaderships (the leader elections that applications run in the registry). Every node
 * counts leadership changes as it applies entries; only the Raft leader counts leases. Thread-safe.
 */
public final class LeaseMetrics {
    private final MetricRegistry registry;
    private final Counter suspectedLeases;
    private final Counter expiredLeases;
    private final Counter transitions;
    private final Buckets electionMs;
    private final Counter splitBrainAttempts;

    public LeaseMetrics(MetricRegistry registry) {
        this.registry = registry;
        this.suspectedLeases = registry.counter("meshkit_lease_suspects_total");
        this.expiredLeases = registry.counter("meshkit_lease_expiries_total");
        this.transitions = registry.counter("mesh_leadership_transitions_total");
        this.electionMs = registry.register("mesh_leadership_election_duration_seconds", Buckets.elections());
        this.splitBrainAttempts = registry.counter("mesh_leadership_split_brain_total");
    }

    /**
     * Registers gauges that count leases by state: alive, suspect (past the TTL but in the grace period) and held (due,
     * but protected from a mass expiry). They read 0 unless this node is the Raft leader.
     */
    public void register(Supplier<LeaseCounts> counts) {
        registerGauge("alive", counts, LeaseCounts::alive);
        registerGauge("suspect", counts, LeaseCounts::suspect);
        registerGauge("held", counts, LeaseCounts::held);
        registry.register("meshkit_lease_expiry_guard_engaged", (Gauge<Number>)
                () -> counts.get().guardEngaged() ? 1 : 0);
        registry.register("meshkit_lease_expiry_guard_end_timestamp_seconds", (Gauge<Number>)
                () -> counts.get().guard().untilMs() / 1_000);
    }

    private void registerGauge(String state, Supplier<LeaseCounts> counts, ToLongFunction<LeaseCounts> value) {
        registry.register(
                "meshkit_leases{state=\"" + state + "\"}", (Gauge<Number>) () -> value.applyAsLong(counts.get()));
    }

    void recordSuspect() {
        suspectedLeases.inc();
    }

    void recordExpiry() {
        expiredLeases.inc();
    }

    void recordApplied(Applied applied) {
        for (CommandOutcome outcome : applied.outcomes()) {
            var error = outcome.getRejection();
            // A former leader tried to act as the leader and was refused.
            if (error.getField().equals(Fencing.FIELD)
                    && (error.getCode().equals(ErrorCode.STALE_FENCING_TOKEN.name())
                            || error.getCode().equals(ErrorCode.LEASE_EXPIRED.name()))) {
                splitBrainAttempts.inc();
            }
        }
        for (AuditEntry entry : applied.entries()) {
            for (RecordChange change : entry.getChangesList()) {
                if (change.getAfter().hasLeadership()) {
                    recordLeadershipChange(
                            change.getBefore().getLeadership(),
                            change.getAfter().getLeadership());
                }
            }
        }
    }

    private void recordLeadershipChange(Leadership before, Leadership after) {
        if (before.getFencingToken() != after.getFencingToken()) {
            transitions.inc();
            // A new fencing token means a new leader. The election took as long as the leadership was vacant, which is
            // since the record's previous change. A direct handover counts as zero.
            boolean vacant = before.hasMeta() && before.getLeaderId().isEmpty();
            electionMs.record(vacant ? updatedAtMs(after) - updatedAtMs(before) : 0);
        } else if (!before.getLeaderId().equals(after.getLeaderId())) {
            transitions.inc();
        }
    }

    private static long updatedAtMs(Leadership leadership) {
        var updatedAt = leadership.getMeta().getUpdatedAt();
        return updatedAt.getSeconds() * 1000 + updatedAt.getNanos() / 1_000_000;
    }
}
