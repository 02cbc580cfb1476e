package io.meshkit.server.leader.replication;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.replication.RegionSteps;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.validation.Times;
import io.meshkit.raft.Replica;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionStatus;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * The metrics of replication between regions, such as this region's role, failover epoch and lag. The values for other
 * regions come from the latest poll. It also counts the cluster records (groups of service instances) in each state.
 *
 * <p>A region is "fenced" while it must not accept writes. "Drift" counts the cluster records that disagree with the
 * regions' roles, and a backfill is a full copy of another region's records.
 */
final class ReplicationMetrics {
    private static final Map<String, ToDoubleFunction<RegionStatus>> PER_REGION_GAUGES = Map.of(
            "mesh_replication_lag_records", RegionStatus::getLagRecords,
            "mesh_replication_lag_seconds", status -> Times.ms(status.getLag()) / 1e3,
            "mesh_replication_silent_seconds", status -> Times.ms(status.getSilentFor()) / 1e3);

    private final MetricRegistry registry;
    private final RegionView regions;
    private final Replica replica;
    private final Counter records;
    private final Counter backfills;
    private final Counter failures;
    private List<String> registeredRegions = List.of();

    ReplicationMetrics(MetricRegistry registry, RegionView regions, Replica replica) {
        this.registry = registry;
        this.regions = regions;
        this.replica = replica;
        this.records = registry.counter("mesh_replication_records_total");
        this.backfills = registry.counter("mesh_replication_backfills_total");
        this.failures = registry.counter("mesh_replication_failures_total");
        gauge("mesh_replication_epoch", view -> RegionStates.row(view).getEpoch());
        gauge(
                "mesh_replication_sequence",
                view -> RegionStates.row(view).getPosition().getSequence());
        gauge("mesh_replication_fenced", view -> RegionStates.row(view).getFenced() ? 1 : 0);
        gauge("mesh_replication_failing_over", view -> Topology.of(view).isFailingOver() ? 1 : 0);
        gauge(
                "mesh_replication_lost_records",
                view -> RegionStates.storedStatus(view).getLostRecords());
        gauge(
                "mesh_replication_drift",
                view -> RegionStates.findClusterMismatches(view).size());
        for (RegionRole role : EnumSet.range(RegionRole.REGION_ROLE_PRIMARY, RegionRole.REGION_ROLE_INVALIDATED)) {
            gauge(
                    series("mesh_replication_role", "role", labelValue(role)),
                    view -> RegionStates.row(view).getRole() == role ? 1 : 0);
        }
        for (ClusterState state :
                EnumSet.range(ClusterState.CLUSTER_STATE_ACTIVE, ClusterState.CLUSTER_STATE_MAINTENANCE)) {
            gauge(
                    series("mesh_cluster_state", "state", labelValue(state)),
                    view -> IndexScans.names(view, ClusterKind.byStatePrefix(state))
                            .size());
        }
    }

    /** Registers one series for each current region. Called only by the replicator thread. */
    void updateRegionSeries() {
        List<String> currentRegions = regions.newestTopology().record().getRegionsList().stream()
                .map(Region::getName)
                .toList();
        if (currentRegions.equals(registeredRegions)) {
            return;
        }
        PER_REGION_GAUGES.forEach((name, value) -> {
            registeredRegions.forEach(region -> registry.remove(series(name, "region", region)));
            currentRegions.forEach(region -> registry.register(series(name, "region", region), (Gauge<Number>)
                    () -> value.applyAsDouble(RegionSteps.find(RegionStatuses.cached(regions), region))));
        });
        registeredRegions = currentRegions;
    }

    Counter records() {
        return records;
    }

    Counter backfills() {
        return backfills;
    }

    Counter failures() {
        return failures;
    }

    private void gauge(String series, ToLongFunction<StoreView> value) {
        registry.register(series, (Gauge<Number>) () -> replica.read(value::applyAsLong));
    }

    private static String series(String name, String label, String value) {
        return name + "{" + label + "=\"" + value + "\"}";
    }

    private static String labelValue(Enum<?> constant) {
        return constant.name().substring(constant.name().lastIndexOf('_') + 1).toLowerCase(Locale.ROOT);
    }
}
