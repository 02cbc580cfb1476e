package io.meshkit.server.observe;

import static io.meshkit.server.observe.MetricFamily.counter;
import static io.meshkit.server.observe.MetricFamily.gauge;
import static io.meshkit.server.observe.MetricFamily.summary;

import java.util.List;

/**
 * Declares the Prometheus metrics about Raft: elections, the log, snapshots and replication to followers. Those with
 * {@code fromRatis} take their values from the named metric of the Raft layer (Apache Ratis).
 *
 * <p>In the help texts, a link is a direct replication connection that bypasses gRPC, and a checkpoint is a copy of the
 * store that serves as a Raft snapshot.
 */
final class RaftFamilies {
    private RaftFamilies() {}

    static final List<MetricFamily> ALL = List.of(
            gauge("meshkit_raft_role", "1 for the node's current Raft role, 0 for the other roles.")
                    .withLabels("role"),
            gauge("meshkit_raft_leader_known", "1 if the node knows the current Raft leader, otherwise 0."),
            gauge(
                    "meshkit_members_without_vote",
                    "The number of members that are joining, being repaired, or not completely removed."),
            gauge("meshkit_raft_term", "The Raft term; grows with every election, and survives restarts."),
            gauge("meshkit_raft_log_end_index", "Index of the last entry in the node's Raft log."),
            gauge(
                    "meshkit_raft_committed_index",
                    "Index of the last Raft log entry that the node knows to be committed."),
            gauge("meshkit_raft_applied_index", "Index of the last Raft log entry that the node has applied."),
            gauge("meshkit_raft_snapshot_index", "Index of the last entry in the node's newest snapshot."),
            gauge("meshkit_raft_election_timeout_seconds", "Minimum election timeout."),
            gauge(
                            "meshkit_raft_troubled",
                            "1 while the member lags without progress, has no vote, or recovers lost data.")
                    .fromRatis("replica.troubled"),
            counter(
                            "meshkit_raft_early_elections_total",
                            "Elections that the node has started because the leader's process was gone.")
                    .fromRatis("replica.early_elections"),
            counter(
                            "meshkit_raft_handovers_total",
                            "Times that the node has tried to give up the leadership for lack of progress.")
                    .fromRatis("replica.handovers"),
            gauge(
                            "meshkit_raft_links",
                            "Followers that the leader replicates to over a direct link (raft.links) instead of gRPC.")
                    .fromRatis("replica.links"),
            gauge("meshkit_raft_entries_in_flight_limit", "Log entries that the leader may replicate at the same time.")
                    .fromRatis("replica.entries_in_flight_limit"),
            gauge("meshkit_raft_proposals_queued", "Commands queued for the Raft log.")
                    .fromRatis("replica.proposals_queued"),
            counter(
                            "meshkit_raft_read_rounds_total",
                            "Rounds in which the node has confirmed its leadership for reads.")
                    .fromRatis("replica.read_rounds"),
            counter("meshkit_follower_read_rounds_total", "Read index requests that the node has sent to the leader."),
            counter("meshkit_raft_elections_total", "Elections that the node has started.")
                    .fromRatis("leader_election.electionCount"),
            counter("meshkit_raft_election_timeouts_total", "Election timeouts on this node.")
                    .fromRatis("leader_election.timeoutCount"),
            counter("meshkit_raft_leadership_transfers_total", "Times that the node has transferred leadership.")
                    .fromRatis("leader_election.transferLeadershipCount"),
            summary(
                            "meshkit_raft_election_duration_seconds",
                            "Duration of the Raft elections that the node has started.")
                    .fromRatis("leader_election.electionTime"),
            summary("meshkit_raft_log_sync_duration_seconds", "Latency of fsync calls on the Raft log.")
                    .fromRatis("log_worker.syncTime"),
            summary("meshkit_raft_log_append_duration_seconds", "Time from appending a log entry until it is durable.")
                    .fromRatis("log_worker.appendEntryLatency"),
            counter("meshkit_raft_log_entries_total", "Entries that the node has appended to its log.")
                    .fromRatis("log_worker.appendEntryCount"),
            gauge("meshkit_raft_log_queued", "Tasks queued for the Raft log's writer thread.")
                    .fromRatis("log_worker.dataQueueSize"),
            gauge("meshkit_raft_log_closed_bytes", "Size of the closed Raft log segments.")
                    .fromRatis("log_worker.closedSegmentsSizeInBytes"),
            gauge("meshkit_raft_log_open_bytes", "Size of the Raft log segment that is being written.")
                    .fromRatis("log_worker.openSegmentSizeInBytes"),
            summary("meshkit_raft_snapshot_duration_seconds", "Time taken to create Raft snapshots.")
                    .fromRatis("state_machine.takeSnapshot"),
            gauge("meshkit_raft_follower_match_index", "Index of the last entry that a follower has (leader only).")
                    .withLabels("follower")
                    .fromRatis("log_appender.follower_*_match_index"),
            gauge("meshkit_raft_follower_silence_seconds", "Time since a follower's last response (leader only).")
                    .withLabels("follower")
                    .fromRatis("log_appender.follower_*_rpc_response_time"),
            summary(
                            "meshkit_raft_follower_append_duration_seconds",
                            "Time from sending entries to a follower until it responds (leader only).")
                    .withLabels("follower")
                    .fromRatis("log_appender.*_latency"),
            counter(
                            "meshkit_raft_checkpoints_offered_total",
                            "Times that the leader has notified a follower to fetch a checkpoint.")
                    .fromRatis("log_appender.num_install_snapshot"));
}
