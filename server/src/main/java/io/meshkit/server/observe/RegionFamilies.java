package io.meshkit.server.observe;

import static io.meshkit.server.observe.MetricFamily.counter;
import static io.meshkit.server.observe.MetricFamily.gauge;

import java.util.List;

/**
 * Declares the Prometheus metrics about replication between regions, and about the state of cluster records
 * ("descriptors" in the help texts). Each region is a quorum; one is the primary, and the others copy its changes.
 */
final class RegionFamilies {
    private RegionFamilies() {}

    static final List<MetricFamily> ALL = List.of(
            gauge("mesh_cluster_state", "Number of registered clusters in each state.")
                    .withLabels("state"),
            gauge(
                            "mesh_replication_role",
                            "1 for the replication role of this node's region; all 0 without replication.")
                    .withLabels("role"),
            gauge("mesh_replication_epoch", "Failover epoch of the primary region, as known to this region."),
            gauge(
                    "mesh_replication_sequence",
                    "Sequence number of the last replicated change that this region has applied."),
            gauge(
                            "mesh_replication_lag_records",
                            "Changes that the region has yet to receive from the primary, as last" + " known.")
                    .withLabels("region"),
            gauge(
                            "mesh_replication_lag_seconds",
                            "Age of the oldest change that the region has yet to receive, as last" + " known.")
                    .withLabels("region"),
            gauge("mesh_replication_silent_seconds", "Time since the region last answered this node.")
                    .withLabels("region"),
            gauge("mesh_replication_fenced", "1 if an operator has fenced (blocked) writes to replicated records."),
            gauge("mesh_replication_failing_over", "1 while a planned failover between regions is in progress."),
            gauge(
                    "mesh_replication_lost_records",
                    "Changes in this region that the new primary lacks after a forced failover."),
            gauge("mesh_replication_drift", "Regions whose replication role does not match their cluster record."),
            counter(
                    "mesh_replication_records_total",
                    "Records that the node, as the leader, has copied from another region."),
            counter(
                    "mesh_replication_backfills_total",
                    "Times that the node, as the leader, has copied all records from another region."),
            counter(
                    "mesh_replication_failures_total",
                    "Times that the node, as the leader, had to restart replication."));
}
