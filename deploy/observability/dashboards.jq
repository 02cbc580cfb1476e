# The source of dashboards/*.json. Change a panel here, then regenerate the files:
#   for name in $(jq -nr -f dashboards.jq | jq -r keys[]); do jq -n -f dashboards.jq | jq ".[\"$name\"]" >"dashboards/$name.json"; done

# One line for each of the queries: {"legend": "expression"}. The help text explains how to read the graph.
def panel($title; $unit; $help; $queries): {
    type: "timeseries",
    $title,
    description: $help,
    datasource: {type: "prometheus", uid: "${datasource}"},
    fieldConfig: {defaults: {$unit, custom: {spanNulls: false}}, overrides: []},
    options: {legend: {showLegend: true, displayMode: "list", placement: "bottom"}, tooltip: {mode: "multi", sort: "desc"}},
    targets: [$queries | to_entries[] | {
        expr: (.value | gsub("JOB"; "job=~\"$job\"")),
        legendFormat: .key,
        datasource: {type: "prometheus", uid: "${datasource}"}
    }] | to_entries | map(.value + {refId: ([65 + .key] | implode)})
};

def dashboard($title; $panels): {
    uid: ("meshkit-" + ($title | ascii_downcase | gsub("[^a-z]+"; "-"))),
    title: ("MeshKit: " + $title),
    tags: ["meshkit"],
    schemaVersion: 37,
    editable: true,
    refresh: "30s",
    time: {from: "now-3h", to: "now"},
    timezone: "browser",
    links: [{type: "dashboards", tags: ["meshkit"], title: "MeshKit", asDropdown: true, includeVars: true, keepTime: true}],
    templating: {list: [
        {name: "datasource", type: "datasource", query: "prometheus"},
        {
            name: "job", type: "query", label: "quorum", includeAll: true, multi: true, refresh: 2,
            datasource: {type: "prometheus", uid: "${datasource}"},
            query: {query: "label_values(meshkit_build_info, job)", refId: "job"},
            current: {text: "All", value: "$__all"}
        }
    ]},
    annotations: {list: [{
        name: "new term", enable: true, iconColor: "orange",
        datasource: {type: "prometheus", uid: "${datasource}"},
        expr: "max by (job) (changes(meshkit_raft_term{job=~\"$job\"}[1m])) > 0",
        titleFormat: "a new leader"
    }]},
    panels: [$panels | to_entries[] | .value + {
        id: (.key + 1), gridPos: {x: (.key % 2 * 12), y: ((.key / 2 | floor) * 8), w: 12, h: 8}
    }]
};

{
    liveness: dashboard("Liveness"; [
        panel("Nodes that answer"; "short"; "1: scraped. A node that is missing here is down or cannot be reached from Prometheus."; {
            "{{instance}}": "up{JOB}"}),
        panel("Time since the start"; "s"; "A sawtooth pattern means that the node keeps restarting: see its log."; {
            "{{instance}}": "meshkit_process_uptime_seconds{JOB}"}),
        panel("Calls by result"; "reqps"; "NO_LEADER, NO_QUORUM, LEADERSHIP_LOST and INTERNAL are the registry's fault, most others the caller's."; {
            "{{code}}": "sum by (code) (rate(meshkit_requests_total{JOB}[$__rate_interval]))"}),
        panel("Duration of calls"; "s"; "All RPCs except watches."; {
            "99 %": "histogram_quantile(0.99, sum by (le) (rate(meshkit_request_duration_seconds_bucket{JOB, verb!~\"Watch.*\"}[$__rate_interval])))",
            "50 %": "histogram_quantile(0.5, sum by (le) (rate(meshkit_request_duration_seconds_bucket{JOB, verb!~\"Watch.*\"}[$__rate_interval])))"}),
        panel("Slowest RPCs, 99 %"; "s"; "The ten slowest."; {
            "{{verb}}": "topk(10, histogram_quantile(0.99, sum by (le, verb) (rate(meshkit_request_duration_seconds_bucket{JOB, verb!~\"Watch.*\"}[$__rate_interval]))))"}),
        panel("Calls in progress"; "short"; "Calls above the limit are refused."; {
            "{{instance}}": "meshkit_admission_calls{JOB}",
            "limit": "min(meshkit_admission_calls_max{JOB})"}),
        panel("Refused calls"; "reqps"; "rate and identity: one caller sends too many calls. node: this node is overloaded."; {
            "{{limit}}": "sum by (limit) (rate(meshkit_admission_refused_total{JOB}[$__rate_interval]))",
            "access: {{code}}": "sum by (code) (rate(meshkit_access_denied_total{JOB}[$__rate_interval]))"}),
        panel("Heap"; "percentunit"; "Includes garbage, so only a rising minimum indicates a problem."; {
            "{{instance}}": "meshkit_jvm_heap_used_bytes{JOB} / meshkit_jvm_heap_max_bytes{JOB}"}),
        panel("Peers by lease"; "short"; "held: the mass-expiry guard assumes that they are only cut off, and does not expire them."; {
            "{{state}}": "sum by (state) (meshkit_leases{JOB})"}),
        panel("Peers that stopped sending keep-alives"; "short"; "In the last ten minutes."; {
            "suspect": "sum(increase(meshkit_lease_suspects_total{JOB}[10m]))",
            "left": "sum(increase(meshkit_lease_expiries_total{JOB}[10m]))"})
    ]),
    leadership: dashboard("Leadership"; [
        panel("Leader"; "short"; "1: the node is the leader. While there is no leader, nothing can be written."; {
            "{{instance}}": "meshkit_raft_role{JOB, role=\"leader\"}"}),
        panel("Term"; "short"; "Each step is an election. A restart does not reset the term."; {
            "{{job}}": "max by (job) (meshkit_raft_term{JOB})"}),
        panel("Who starts elections"; "short"; "In the last ten minutes. If it is always the same node, that node is cut off or slow. If the nodes differ, the leader is."; {
            "{{instance}}": "increase(meshkit_raft_elections_total{JOB}[10m])",
            "{{instance}}, the leader's process was gone": "increase(meshkit_raft_early_elections_total{JOB}[10m])"}),
        panel("Time since last contact with followers"; "s"; "Time since the leader has heard from each."; {
            "{{follower}}": "max by (follower) (meshkit_raft_follower_silence_seconds{JOB})"}),
        panel("Revisions behind the most advanced node"; "short"; "Nodes are not scraped at the same moment, so a busy quorum always shows some lag. A line that rises is a node that does not keep up."; {
            "{{instance}}": "max by (job) (meshkit_revision{JOB}) - on (job) group_right meshkit_revision{JOB}"}),
        panel("Unhealthy members"; "short"; "1: it lags without progress, has no vote, or recovers lost data."; {
            "{{instance}}": "meshkit_raft_troubled{JOB}"}),
        panel("Round-trip time to followers, 99 %"; "s"; "Includes the follower's disk write."; {
            "{{follower}}": "max by (follower) (meshkit_raft_follower_append_duration_seconds{JOB, quantile=\"0.99\"})"}),
        panel("Changes of leader in scopes"; "short"; "Leaderships of the applications. In the last ten minutes."; {
            "changes": "max(increase(mesh_leadership_transitions_total{JOB}[10m]))",
            "refused, because the sender was no longer the leader": "max(increase(mesh_leadership_split_brain_total{JOB}[10m]))"}),
        panel("Scopes without a leader, 99 %"; "s"; "How long a scope had no leader before one was elected."; {
            "{{job}}": "histogram_quantile(0.99, sum by (le, job) (rate(mesh_leadership_election_duration_seconds_bucket{JOB}[10m])))"})
    ]),
    replication: dashboard("Replication"; [
        panel("Roles of the regions"; "short"; "Each region is a job. Exactly one should be the primary, and the others followers."; {
            "{{job}}: {{role}}": "max by (job, role) (mesh_replication_role{JOB}) > 0"}),
        panel("Failover epoch"; "none"; "Each step is a failover. A region that stays below the others has not heard of it."; {
            "{{job}}": "max by (job) (mesh_replication_epoch{JOB})"}),
        panel("Lag"; "s"; "The age of the oldest change that a region lacks: what a forced failover to it would lose."; {
            "{{region}}, seen by {{job}}": "max by (job, region) (mesh_replication_lag_seconds{JOB})"}),
        panel("Changes behind"; "short"; "A line that rises is a region that does not keep up."; {
            "{{region}}, seen by {{job}}": "max by (job, region) (mesh_replication_lag_records{JOB})"}),
        panel("Time since last contact with regions"; "s"; "Regions poll each other every second. While one does not respond, its last known lag is shown."; {
            "{{region}}, seen by {{job}}": "min by (job, region) (mesh_replication_silent_seconds{JOB})"}),
        panel("Writes stopped"; "short"; "1: clients cannot change replicated records. Most failovers end between two scrapes."; {
            "{{job}}: fenced": "max by (job) (mesh_replication_fenced{JOB})",
            "{{job}}: failover": "max by (job) (mesh_replication_failing_over{JOB})"}),
        panel("Records copied"; "wps"; "By the leader of each following region."; {
            "{{job}}": "sum by (job) (rate(mesh_replication_records_total{JOB}[$__rate_interval]))"}),
        panel("Replication restarts"; "short"; "In the last ten minutes. A backfill copies everything: the region was new, rejoined, or disconnected for longer than the journal's retention."; {
            "{{job}}: failures": "sum by (job) (increase(mesh_replication_failures_total{JOB}[10m]))",
            "{{job}}: backfills": "sum by (job) (increase(mesh_replication_backfills_total{JOB}[10m]))"}),
        panel("Lost changes"; "short"; "Changes of an invalidated region that the primary lacks. Shown until you run: omnirelay mesh replication rejoin"; {
            "{{job}}": "max by (job) (mesh_replication_lost_records{JOB})"}),
        panel("Clusters by state"; "short"; "Drift: descriptors that contradict the role of their region."; {
            "{{state}}": "max by (state) (mesh_cluster_state{JOB})",
            "drift": "max(mesh_replication_drift{JOB})"})
    ]),
    shards: dashboard("Shards and rebalancing"; [
        panel("Namespaces by state"; "short"; "As in: omnirelay mesh shards rebalance status"; {
            "{{state}}": "sum by (state) (meshkit_rebalance_state{JOB})"}),
        panel("Shards that are moving or not served"; "short"; "Moving: the holder has not released the shard yet. Not served: no worker has started it, or it has no owner."; {
            "not served": "sum(meshkit_rebalance_shards_unserved{JOB})",
            "moving": "sum(meshkit_rebalance_shards_in_flight{JOB})",
            "without an owner": "sum(meshkit_rebalance_shards_unowned{JOB})"}),
        panel("Duration of plans, 90 %"; "s"; "Plans that finished in the last hour."; {
            "{{job}}": "histogram_quantile(0.9, sum by (le, job) (rate(meshkit_rebalance_duration_seconds_bucket{JOB}[1h])))"}),
        panel("Approvals"; "short"; "In the last hour."; {
            "{{job}}": "max by (job) (increase(meshkit_rebalance_plan_approvals_total{JOB}[1h]))"}),
        panel("Watches"; "short"; "Workers learn from them which shards are theirs."; {
            "{{instance}}": "meshkit_watchers{JOB}",
            "limit of a node": "min(meshkit_watchers_max{JOB})"}),
        panel("Slowest watch"; "short"; "Revisions behind. A watch that falls behind the buffer has to read from the store."; {
            "{{instance}}": "meshkit_watch_lag_revisions_max{JOB}",
            "buffer of {{instance}}": "meshkit_watch_buffer_revisions{JOB}"})
    ]),
    transport: dashboard("Transport"; [
        panel("Calls by transport"; "reqps"; "grpc-h3 and http3 are HTTP/3."; {
            "{{transport}}": "sum by (transport) (rate(omnirelay_negotiated_total{JOB}[$__rate_interval]))"}),
        panel("Downgrades by reason"; "reqps"; "Calls that did not use a preferred transport and encoding. quic_blocked: UDP does not get through."; {
            "{{reason}}": "sum by (reason) (rate(omnirelay_downgrades_total{JOB}[$__rate_interval]))"}),
        panel("Open connections"; "short"; "By protocol."; {
            "{{protocol}}": "sum by (protocol) (omnirelay_connections_opened_total{JOB} - omnirelay_connections_closed_total{JOB})"}),
        panel("Refused connections"; "cps"; "By reason; at most one address per second is logged."; {
            "{{reason}}": "sum by (reason) (rate(omnirelay_connections_refused_total{JOB}[$__rate_interval]))"}),
        panel("Calls in progress"; "short"; "Streams included."; {
            "{{transport}}": "sum by (transport) (omnirelay_calls_open{JOB})"}),
        panel("Bytes"; "Bps"; "Messages of requests and responses."; {
            "in": "sum(rate(omnirelay_request_bytes_total{JOB}[$__rate_interval]))",
            "out": "sum(rate(omnirelay_response_bytes_total{JOB}[$__rate_interval]))"}),
        panel("Transport policy"; "short"; "Violations, and calls refused by the policy in the last ten minutes."; {
            "violations": "max(omnirelay_policy_violations{JOB})",
            "refused": "sum(increase(omnirelay_policy_refused_total{JOB}[10m]))"}),
        panel("Certificates: time left"; "s"; "Negative: expired."; {
            "{{instance}} {{endpoint}}": "omnirelay_tls_certificate_expiry_seconds{JOB}"})
    ]),
    storage: dashboard("Storage"; [
        panel("Free disk"; "bytes"; "Below the reserve the disk is low, and a leader refuses writes that add data."; {
            "{{instance}}": "meshkit_disk_free_bytes{JOB}",
            "reserve of {{instance}}": "meshkit_disk_reserve_bytes{JOB}"}),
        panel("Data directories"; "bytes"; "Store, Raft log and snapshots."; {
            "{{instance}}": "meshkit_data_bytes{JOB}",
            "{{instance}}, log": "meshkit_raft_log_closed_bytes{JOB} + meshkit_raft_log_open_bytes{JOB}"}),
        panel("Raft log sync duration, 99 %"; "s"; "The time that a disk sync takes. Every mutation waits for it on a majority. An idle node shows old values."; {
            "{{instance}}": "meshkit_raft_log_sync_duration_seconds{JOB, quantile=\"0.99\"}"}),
        panel("Revisions and log entries"; "wps"; "Under load, one entry carries many changes."; {
            "revisions": "max(rate(meshkit_revisions_applied_total{JOB}[$__rate_interval]))",
            "entries": "max(rate(meshkit_raft_log_entries_total{JOB}[$__rate_interval]))"}),
        panel("Records"; "short"; "By kind."; {
            "{{kind}}": "max by (kind) (meshkit_records{JOB}) > 0"}),
        panel("Records: share of the limit"; "percentunit"; "At 100 % new records are refused with LIMIT_EXCEEDED."; {
            "{{kind}}": "topk(5, max by (kind) (meshkit_records{JOB} / (meshkit_records_max{JOB} > 1)))"}),
        panel("Journal"; "bytes"; "Above the limit the oldest entries are removed, and watches that were away for longer start over."; {
            "{{instance}}": "meshkit_journal_bytes{JOB}",
            "limit": "min(meshkit_journal_bytes_max{JOB})"}),
        panel("Writes refused for lack of disk"; "reqps"; "By the leader."; {
            "{{instance}}": "rate(meshkit_disk_refused_total{JOB}[$__rate_interval])"})
    ])
}
