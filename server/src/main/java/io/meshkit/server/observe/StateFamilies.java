package io.meshkit.server.observe;

import static io.meshkit.server.observe.MetricFamily.counter;
import static io.meshkit.server.observe.MetricFamily.gauge;
import static io.meshkit.server.observe.MetricFamily.histogram;

import java.util.List;

/**
 * Declares the Prometheus metrics about a node's process and state: configuration, records, journal, disk, clock,
 * leases, shard rebalancing and watches.
 *
 * <p>In the help texts, the journal is the stored history of changes, and a scrub is a background check of the stored
 * data for corruption. Log time is the state machine's clock, taken from the Raft log. A scope is one leader election
 * of an application, and a guarded mutation carries its leader's fencing token. The mass-expiry guard delays the expiry
 * of leases around an outage of the registry. A shard's holder is the worker that is processing it. "Their size" refers
 * to the metric declared just before.
 */
final class StateFamilies {
    private StateFamilies() {}

    static final List<MetricFamily> ALL = List.of(
            gauge("meshkit_build_info", "Always 1; the labels give the node's id and version.")
                    .withLabels("version", "node"),
            gauge("meshkit_process_uptime_seconds", "Time since the process started."),
            gauge("meshkit_start_step_seconds", "How long each step of the node's start took.")
                    .withLabels("step"),
            gauge(
                    "omnirelay_config_valid",
                    "0 if the configuration files were refused, so that a restart with them would fail."),
            gauge("omnirelay_config_waiting_settings", "Changed settings that take effect only after a restart."),
            counter("omnirelay_config_reloads_total", "Reloads of the configuration files, applied or refused.")
                    .withLabels("result"),
            gauge("meshkit_jvm_heap_used_bytes", "Heap in use, garbage included."),
            gauge("meshkit_jvm_heap_max_bytes", "Size to which the heap can grow."),
            gauge("meshkit_revision", "The newest revision that the node has applied."),
            gauge("meshkit_low_watermark_revision", "The revision up to which the journal was compacted."),
            counter(
                    "meshkit_revisions_applied_total",
                    "Revisions that the node has applied from the Raft log, excluding those in checkpoints."),
            counter("meshkit_state_replaced_total", "Times that the node has replaced its state by a checkpoint."),
            histogram("meshkit_entry_commands", "Number of commands batched into each Raft log entry."),
            gauge("meshkit_records", "Number of stored records and leases, by kind.")
                    .withLabels("kind"),
            gauge("meshkit_records_max", "Maximum number of records of a kind.").withLabels("kind"),
            gauge("meshkit_restore_in_progress", "1 while a restore from a backup has begun and has not finished."),
            gauge("meshkit_journal_revisions", "Revisions kept in the journal (the audit history and change feed)."),
            gauge("meshkit_journal_revisions_max", "Maximum revisions kept in the journal; +Inf if unlimited."),
            gauge("meshkit_journal_bytes", "Size of the journal (the audit history and change feed)."),
            gauge("meshkit_journal_bytes_max", "Maximum size of the journal; +Inf if unlimited."),
            gauge("meshkit_data_bytes", "Size of the files in the data directory."),
            gauge("meshkit_disk_size_bytes", "Size of the data directory's disk."),
            gauge("meshkit_disk_free_bytes", "Free space on the data directory's disk."),
            gauge(
                    "meshkit_disk_reserve_bytes",
                    "Free space below which the disk counts as low, including space for compactions."),
            gauge("meshkit_disk_compaction_bytes", "Temporary disk space that the store's next compactions need."),
            gauge(
                    "meshkit_disk_low",
                    "1 if disk space is low; as the leader, the node then refuses mutations that add data."),
            gauge("meshkit_disk_low_members", "Other members that are low on disk space (leader only)."),
            gauge("meshkit_disk_problem", "1 while the node knows that a member's disk is slow, stalled or corrupted.")
                    .withLabels("member", "kind", "path"),
            gauge(
                    "meshkit_disk_last_repair_timestamp_seconds",
                    "Unix time at which the node last set corrupted data aside; 0 if it never has."),
            gauge(
                    "meshkit_scrub_last_success_timestamp_seconds",
                    "Unix time of the last scrub (checksum verification) that found no damage; 0 if none."),
            counter("meshkit_scrub_read_bytes_total", "Bytes of the store and the log that scrubs have read."),
            counter("meshkit_hash_checks_total", "Comparisons of the node's content hash with the other members'.")
                    .withLabels("result"),
            gauge(
                    "meshkit_clock_offset_seconds",
                    "System clock minus the node's internal clock; 0 unless the node ignores its system clock."),
            gauge(
                    "meshkit_log_time_ahead_seconds",
                    "How far the timestamps in the Raft log are ahead of the node's internal clock."),
            counter("meshkit_disk_refused_total", "Mutations refused because of low disk space."),
            gauge("meshkit_leases", "Leases by state (leader only; 0 on other nodes).")
                    .withLabels("state"),
            counter("meshkit_lease_suspects_total", "Peers that the node, as the leader, has marked suspect."),
            counter("meshkit_lease_expiries_total", "Leases that the node, as the leader, has expired."),
            gauge(
                    "meshkit_lease_expiry_guard_engaged",
                    "1 while the mass-expiry guard keeps overdue leases from expiring (leader only)."),
            gauge(
                    "meshkit_lease_expiry_guard_end_timestamp_seconds",
                    "Unix time at which the mass-expiry guard releases leases;"
                            + " 0 if idle or unlimited (leader only)."),
            counter(
                    "meshkit_cluster_failovers_total",
                    "Automatic cluster failovers that the node has performed as the leader."),
            gauge(
                    "meshkit_cluster_failovers_blocked",
                    "Clusters without a healthy peer whose automatic failover is blocked (leader only)."),
            counter("mesh_leadership_transitions_total", "Leader changes in clients' elections, over all scopes."),
            histogram(
                    "mesh_leadership_election_duration_seconds",
                    "Time that an election scope had no leader before a client was elected."),
            counter(
                    "mesh_leadership_split_brain_total",
                    "Guarded mutations refused because their sender was no longer the leader of its scope."),
            gauge("meshkit_rebalance_state", "Shard namespaces by rebalancing state (leader only).")
                    .withLabels("state"),
            gauge(
                    "meshkit_rebalance_shards_in_flight",
                    "Moving shards that their previous holder has not released yet (leader only)."),
            gauge("meshkit_rebalance_shards_unowned", "Shards without an owner (leader only)."),
            gauge("meshkit_rebalance_shards_unserved", "Active shards that no worker serves (leader only)."),
            gauge(
                            "meshkit_rebalance_namespace_failed",
                            "1 for a namespace whose state is failed. This and the next three metrics exist only on the leader, for the 100 namespaces whose problems began last.")
                    .withLabels("shard_namespace"),
            gauge(
                            "meshkit_rebalance_namespace_shards_unowned",
                            "Shards of a namespace that have no owner and are not quarantined.")
                    .withLabels("shard_namespace"),
            gauge(
                            "meshkit_rebalance_namespace_workers_failing",
                            "Workers of a namespace that fail to start shards, counted up to 10.")
                    .withLabels("shard_namespace"),
            gauge(
                            "meshkit_rebalance_shard_quarantined",
                            "1 for a shard that seems to crash its workers, for up to 10 shards of a namespace.")
                    .withLabels("shard_namespace", "shard"),
            histogram("meshkit_rebalance_duration_seconds", "Duration of rebalancing plans."),
            counter("meshkit_rebalance_plan_approvals_total", "Rebalancing plans that were approved."),
            gauge("meshkit_watchers", "Open watches."),
            gauge("meshkit_watchers_max", "Maximum number of open watches."),
            gauge("meshkit_watch_lag_revisions_max", "Number of revisions by which the slowest watch is behind."),
            gauge("meshkit_watch_buffer_revisions", "Revisions in the in-memory buffer that all watches share."),
            gauge(
                    "meshkit_watch_buffer_bytes",
                    "Size of the revisions in the in-memory buffer that all watches share."),
            counter("meshkit_watch_events_total", "Events sent to watches."),
            counter("meshkit_watch_event_bytes_total", "Bytes of events sent to watches."),
            counter("meshkit_watch_catch_ups_total", "Times that a watch was so slow that it had to read the store."),
            counter("meshkit_watch_refused_total", "Watches refused because too many were open."),
            counter(
                    "meshkit_watch_compacted_total",
                    "Watches refused because the journal no longer has their start" + " revision."));
}
