package io.meshkit.server.observe;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.raft.Replica;
import io.meshkit.raft.ReplicaStatus;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.quorum.members.Roster;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Registers the gauges that describe this node's Raft replica, its disk and its JVM. */
public final class NodeGauges {
    private static final List<String> ROLES = List.of("leader", "follower", "candidate", "listener");

    private NodeGauges() {}

    public static void register(
            MetricRegistry registry,
            Replica replica,
            ReadBarrier barrier,
            Path dataDirectory,
            DiskGate disk,
            String version) {
        gauge(registry, "meshkit_disk_free_bytes", () -> dataDirectory.toFile().getUsableSpace());
        gauge(registry, "meshkit_disk_size_bytes", () -> dataDirectory.toFile().getTotalSpace());
        gauge(registry, "meshkit_disk_reserve_bytes", disk::reserveBytes);
        gauge(registry, "meshkit_disk_compaction_bytes", disk::compactionBytes);
        gauge(registry, "meshkit_disk_low", () -> disk.isLow() ? 1 : 0);
        gauge(registry, "meshkit_disk_low_members", disk::membersLow);
        statusGauge(registry, replica, "meshkit_raft_term", ReplicaStatus::term);
        statusGauge(registry, replica, "meshkit_raft_log_end_index", ReplicaStatus::logEndIndex);
        statusGauge(registry, replica, "meshkit_raft_committed_index", ReplicaStatus::committedIndex);
        statusGauge(registry, replica, "meshkit_raft_applied_index", ReplicaStatus::appliedIndex);
        statusGauge(registry, replica, "meshkit_raft_snapshot_index", ReplicaStatus::snapshotIndex);
        statusGauge(registry, replica, "meshkit_revision", ReplicaStatus::revision);
        statusGauge(registry, replica, "meshkit_low_watermark_revision", ReplicaStatus::lowWatermark);
        for (String role : ROLES) {
            statusGauge(
                    registry,
                    replica,
                    "meshkit_raft_role{role=\"" + role + "\"}",
                    s -> s.role().equals(role) ? 1 : 0);
        }
        gauge(registry, "meshkit_raft_leader_known", () -> replica.leader().isPresent() ? 1 : 0);
        gauge(
                registry,
                "meshkit_members_without_vote",
                () -> Roster.of(replica).outside().size());
        gauge(registry, "meshkit_follower_read_rounds_total", barrier::followerRounds);
        gauge(
                registry,
                "meshkit_build_info{version=\"" + version + "\",node=\""
                        + replica.self().value() + "\"}",
                () -> 1);
        var runtime = Runtime.getRuntime();
        var jvm = ManagementFactory.getRuntimeMXBean();
        gauge(registry, "meshkit_jvm_heap_used_bytes", () -> runtime.totalMemory() - runtime.freeMemory());
        gauge(registry, "meshkit_jvm_heap_max_bytes", runtime::maxMemory);
        gauge(registry, "meshkit_process_uptime_seconds", () -> jvm.getUptime() / 1e3);
    }

    private static void statusGauge(
            MetricRegistry registry, Replica replica, String name, ToDoubleFunction<ReplicaStatus> value) {
        gauge(registry, name, () -> value.applyAsDouble(replica.status()));
    }

    private static void gauge(MetricRegistry registry, String name, Gauge<Number> value) {
        registry.register(name, value);
    }
}
