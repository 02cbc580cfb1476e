# Alerts of the registry, for Prometheus. A quorum is one job whose name begins with meshkit; several quorums are several jobs.
# docs/operations/troubleshooting.md explains each alert and what to do. No expression takes a missing value for 0: a node that is
# not scraped is "down", and nothing else is concluded from it.
groups:
  - name: meshkit-liveness
    rules:
      - alert: MeshkitNotWatched
        expr: absent(up{job=~"meshkit.*"})
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Prometheus has no registry node to scrape
          runbook_url: docs/operations/troubleshooting.md#meshkitnotwatched
      - alert: MeshkitNodeDown
        expr: up{job=~"meshkit.*"} == 0 and on (job) max by (job) (up{job=~"meshkit.*"}) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is down, while other nodes are up"
          runbook_url: docs/operations/troubleshooting.md#meshkitnodedown
      - alert: MeshkitAllNodesDown
        expr: max by (job) (up{job=~"meshkit.*"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: All nodes of {{ $labels.job }} are down or unreachable
          runbook_url: docs/operations/troubleshooting.md#meshkitallnodesdown
      - alert: MeshkitNodeRestarts
        expr: resets(meshkit_process_uptime_seconds[1h]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times within an hour"
          runbook_url: docs/operations/troubleshooting.md#meshkitnoderestarts
      - alert: MeshkitConfigurationRefused
        expr: omnirelay_config_valid == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has an invalid configuration and would fail to restart"
          runbook_url: docs/operations/troubleshooting.md#meshkitconfigurationrefused
      - alert: MeshkitCallsFail
        expr: |
          sum by (job) (rate(meshkit_requests_total{code=~"NO_LEADER|NO_QUORUM|LEADERSHIP_LOST|DEADLINE_EXCEEDED|CORRUPTION|INTERNAL"}[5m]))
            / sum by (job) (rate(meshkit_requests_total[5m])) > 0.05
          and sum by (job) (rate(meshkit_requests_total{code=~"NO_LEADER|NO_QUORUM|LEADERSHIP_LOST|DEADLINE_EXCEEDED|CORRUPTION|INTERNAL"}[5m])) > 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the calls to {{ $labels.job }} fail with server-side errors"
          runbook_url: docs/operations/troubleshooting.md#meshkitcallsfail
      - alert: MeshkitOverloaded
        expr: sum by (job, instance) (rate(meshkit_admission_refused_total{limit=~"node|cpu|mutations"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses calls because it has too many in flight"
          runbook_url: docs/operations/troubleshooting.md#meshkitoverloaded

  - name: meshkit-leadership
    rules:
      - alert: MeshkitNoLeader
        expr: max by (job) (meshkit_raft_leader_known) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No reachable node of {{ $labels.job }} has a leader, so all writes fail
          runbook_url: docs/operations/troubleshooting.md#meshkitnoleader
      - alert: MeshkitLeaderChangesOften
        # The term outlives restarts. The median, because a node that was cut off catches up with all terms at once.
        expr: quantile by (job) (0.5, max_over_time(meshkit_raft_term[15m]) - min_over_time(meshkit_raft_term[15m])) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has had {{ $value }} elections within 15 minutes"
          runbook_url: docs/operations/troubleshooting.md#meshkitleaderchangesoften
      - alert: MeshkitPeersExpire
        expr: |
          sum by (job) (increase(meshkit_lease_expiries_total[10m])) > 2
          and on (job) sum by (job) (increase(meshkit_lease_expiries_total[10m])) > 0.1 * sum by (job) (meshkit_leases)
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} leases of {{ $labels.job }} have expired within 10 minutes, which is more than 10% of all leases"
          runbook_url: docs/operations/troubleshooting.md#meshkitpeersexpire
      - alert: MeshkitExpiryGuardEngaged
        expr: max by (job) (meshkit_lease_expiry_guard_engaged) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            The mass-expiry guard of {{ $labels.job }} is delaying the expiry of
            {{ with printf "max(meshkit_leases{job=%q, state='held'})" $labels.job | query }}{{ . | first | value }}{{ end }} overdue peers until
            {{ with printf "max(meshkit_lease_expiry_guard_end_timestamp_seconds{job=%q}) > 0" $labels.job | query -}}
            {{ . | first | value | humanizeTimestamp }}, because keep-alives have not been reaching the registry
            {{- else }}they return or an operator releases the guard, because too many stopped renewing at once{{ end }}
          runbook_url: docs/operations/troubleshooting.md#meshkitexpiryguardengaged
      - alert: MeshkitClusterFailedOver
        expr: sum by (job) (increase(meshkit_cluster_failovers_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: A cluster of {{ $labels.job }} has failed over automatically
          runbook_url: docs/operations/troubleshooting.md#meshkitclusterfailedover
      - alert: MeshkitClusterFailoverBlocked
        expr: max by (job) (meshkit_cluster_failovers_blocked) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: An active cluster of {{ $labels.job }} has no healthy peer, and cannot fail over automatically
          runbook_url: docs/operations/troubleshooting.md#meshkitclusterfailoverblocked

  - name: meshkit-replication
    rules:
      - alert: MeshkitMemberBehind
        # The member has not reached the revision that another had a minute ago, however small or large the gap is.
        expr: |
          meshkit_raft_troubled == 1
          or meshkit_revision < on (job) group_left () max by (job) (meshkit_revision offset 1m)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running, but lags behind the other members or reports a problem"
          runbook_url: docs/operations/troubleshooting.md#meshkitmemberbehind
      - alert: MeshkitMemberWithoutVote
        expr: max by (job) (meshkit_members_without_vote) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A member of {{ $labels.job }} cannot vote, because its repair, join or removal has not finished"
          runbook_url: docs/operations/troubleshooting.md#meshkitmemberwithoutvote
      - alert: MeshkitLogSlow
        # Only for nodes that write at all: the quantile of an idle node still reflects its startup.
        expr: |
          meshkit_raft_log_sync_duration_seconds{quantile="0.99"}
            > on (job, instance) group_left () 0.5 * meshkit_raft_election_timeout_seconds
          and on (job, instance) rate(meshkit_raft_log_entries_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} to sync the Raft log (99th percentile)
          runbook_url: docs/operations/troubleshooting.md#meshkitlogslow

  - name: meshkit-storage
    rules:
      - alert: MeshkitDiskSlow
        # Every node reports every member, because the affected one may not answer.
        expr: max by (job, member, path) (meshkit_disk_problem{kind=~"slow|stalled"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.member }} ({{ $labels.path }}) is slow or does not respond
          runbook_url: docs/operations/troubleshooting.md#meshkitdiskslow
      - alert: MeshkitDiskCorrupted
        expr: max by (job, member, path) (meshkit_disk_problem{kind="corruption"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.member }} has corrupted data in {{ $labels.path }}, and has stopped serving requests"
          runbook_url: docs/operations/troubleshooting.md#meshkitdiskcorrupted
      - alert: MeshkitDiskRepaired
        # A repair can be over between two scrapes.
        expr: time() - (meshkit_disk_last_repair_timestamp_seconds > 0) < 86400
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} replaced corrupted data {{ $value | humanizeDuration }} ago"
          runbook_url: docs/operations/troubleshooting.md#meshkitdiskrepaired
      - alert: MeshkitHashesDiffer
        expr: increase(meshkit_hash_checks_total{result="disputed"}[2h]) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The data of {{ $labels.instance }} differs from that of another member
          runbook_url: docs/operations/troubleshooting.md#meshkithashesdiffer
      - alert: MeshkitDiskLow
        expr: meshkit_disk_low == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.instance }} is nearly full; while this node is the leader, it refuses writes that add data
          runbook_url: docs/operations/troubleshooting.md#meshkitdisklow
      - alert: MeshkitDiskFillsSoon
        # Extrapolates this node's own disk usage, and compares it with the space that this node needs. One or two compactions are
        # not a trend, so there must be several hours of samples, and half of the disk must be in use.
        expr: |
          predict_linear(meshkit_disk_free_bytes[6h], 86400) < meshkit_disk_reserve_bytes
          and meshkit_disk_free_bytes < 0.5 * meshkit_disk_size_bytes
          and (meshkit_disk_free_bytes offset 5h) > 0
          unless meshkit_disk_low == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} will be nearly full within a day
          runbook_url: docs/operations/troubleshooting.md#meshkitdiskfillssoon
      - alert: MeshkitRecordsNearLimit
        # A record kind that is limited to a single record does not count as full.
        expr: max by (job, kind) (meshkit_records / (meshkit_records_max > 1)) > 0.8
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has reached {{ $value | humanizePercentage }} of its limit on {{ $labels.kind }} records"
          runbook_url: docs/operations/troubleshooting.md#meshkitrecordsnearlimit

  - name: meshkit-shards
    rules:
      - alert: MeshkitShardsUnowned
        expr: max by (job, shard_namespace) (meshkit_rebalance_namespace_shards_unowned) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} shards of namespace {{ $labels.shard_namespace }} in {{ $labels.job }} have no owner"
          runbook_url: docs/operations/troubleshooting.md#meshkitshardsunowned
      - alert: MeshkitShardQuarantined
        expr: max by (job, shard_namespace, shard) (meshkit_rebalance_shard_quarantined) > 0
        labels: {severity: warning}
        annotations:
          summary: Shard {{ $labels.shard_namespace }}/{{ $labels.shard }} in {{ $labels.job }} seems to crash its workers, and is not served
          runbook_url: docs/operations/troubleshooting.md#meshkitshardquarantined
      - alert: MeshkitRebalanceFailed
        expr: |
          max by (job, shard_namespace) (meshkit_rebalance_namespace_failed) > 0
          unless on (job, shard_namespace) meshkit_rebalance_namespace_shards_unowned > 0
          unless on (job, shard_namespace) meshkit_rebalance_shard_quarantined > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Shards are unserved or a plan has failed in namespace {{ $labels.shard_namespace }} of {{ $labels.job }}
          runbook_url: docs/operations/troubleshooting.md#meshkitrebalancefailed

  - name: meshkit-transport
    rules:
      - alert: MeshkitCertificateEnds
        # Fires two weeks before expiry, or in the last fifth of a shorter lifetime.
        expr: |
          omnirelay_tls_certificate_expiry_seconds < 1209600
          and omnirelay_tls_certificate_expiry_seconds < 0.2 * omnirelay_tls_certificate_validity_seconds
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: The certificate of {{ $labels.instance }} for {{ $labels.endpoint }} expires in {{ $value | humanizeDuration }}
          runbook_url: docs/operations/troubleshooting.md#meshkitcertificateends
      - alert: MeshkitCertificateNotUsed
        expr: omnirelay_tls_problem == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use the certificate files for {{ $labels.endpoint }}"
          runbook_url: docs/operations/troubleshooting.md#meshkitcertificatenotused
      - alert: MeshkitRestoreUnfinished
        expr: max by (job) (meshkit_restore_in_progress) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} refuses all calls until its restore is finished; omnirelay quorum status shows the command"
          runbook_url: docs/operations/troubleshooting.md#meshkitrestoreunfinished
      - alert: MeshkitNoIssuer
        expr: max by (job, ca) (meshkit_issuing_key) == 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: No running member of {{ $labels.job }} can issue {{ $labels.ca }} certificates
          runbook_url: docs/operations/troubleshooting.md#meshkitnoissuer
      - alert: MeshkitClockWrong
        expr: meshkit_clock_offset_seconds != 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The system clock of {{ $labels.instance }} differs from the time of its quorum
          runbook_url: docs/operations/troubleshooting.md#meshkitclockwrong
      - alert: MeshkitLogTimeAhead
        expr: min by (job) (meshkit_log_time_ahead_seconds) > 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The timestamps in the Raft log of {{ $labels.job }} are {{ $value | humanizeDuration }} in the future
          runbook_url: docs/operations/troubleshooting.md#meshkitlogtimeahead
      - alert: MeshkitAdministrationEnds
        expr: min by (job) (meshkit_access_admin_seconds) < 1209600
        for: 1h
        labels: {severity: critical}
        annotations:
          summary: All admin access to {{ $labels.job }} expires in {{ $value | humanizeDuration }}
          runbook_url: docs/operations/troubleshooting.md#meshkitadministrationends
      - alert: MeshkitCredentialsEnd
        expr: max by (job, kind) (meshkit_access_ending) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} credentials of the kind {{ $labels.kind }} in {{ $labels.job }} expire within a week"
          runbook_url: docs/operations/troubleshooting.md#meshkitcredentialsend
      - alert: MeshkitPolicyViolated
        expr: max by (job) (omnirelay_policy_violations) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} endpoints of {{ $labels.job }} violate the transport policy"
          runbook_url: docs/operations/troubleshooting.md#meshkitpolicyviolated
      - alert: MeshkitQuicBlocked
        expr: |
          sum by (job) (rate(omnirelay_downgrades_total{reason="quic_blocked"}[15m]))
            / sum by (job) (rate(omnirelay_negotiated_total[15m])) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the calls to {{ $labels.job }} fell back from HTTP/3, because UDP did not get through"
          runbook_url: docs/operations/troubleshooting.md#meshkitquicblocked

  # Each region is a job. Conditions that all regions see are reported only for the primary. The minimum ignores a node that is
  # cut off.
  - name: meshkit-regions
    rules:
      - alert: MeshkitRegionSilent
        expr: min by (job, region) (mesh_replication_silent_seconds) > 15
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Region {{ $labels.region }} has not answered {{ $labels.job }} for {{ $value | humanizeDuration }}
          runbook_url: docs/operations/troubleshooting.md#meshkitregionsilent
      - alert: MeshkitReplicationLags
        expr: |
          min by (job, region) (mesh_replication_lag_seconds and mesh_replication_silent_seconds <= 15) > 30
            and on (job) mesh_replication_role{role="primary"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Region {{ $labels.region }} is {{ $value | humanizeDuration }} behind {{ $labels.job }}
          runbook_url: docs/operations/troubleshooting.md#meshkitreplicationlags
      - alert: MeshkitBackfillStuck
        expr: min by (job) (mesh_replication_role{role="backfilling"}) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} is still copying all records (backfill), and cannot take over"
          runbook_url: docs/operations/troubleshooting.md#meshkitbackfillstuck
      - alert: MeshkitRegionInvalidated
        expr: max by (job) (mesh_replication_lost_records) and on (job) mesh_replication_role{role="invalidated"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has stopped writes and replication after a forced failover, and has {{ $value }} changes that the new primary lacks"
          runbook_url: docs/operations/troubleshooting.md#meshkitregioninvalidated
      - alert: MeshkitFailoverStuck
        expr: min by (job) (mesh_replication_failing_over) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A failover is stuck in {{ $labels.job }}, and writes are blocked
          runbook_url: docs/operations/troubleshooting.md#meshkitfailoverstuck
      - alert: MeshkitWritesFenced
        expr: min by (job) (mesh_replication_fenced) == 1 and on (job) mesh_replication_role{role="primary"} == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: Writes to {{ $labels.job }} are still blocked (fenced) by an operator
          runbook_url: docs/operations/troubleshooting.md#meshkitwritesfenced
      - alert: MeshkitRegionDrift
        expr: min by (job) (mesh_replication_drift) > 0 and on (job) mesh_replication_role{role="primary"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} clusters of {{ $labels.job }} are inactive in the primary region or active in a follower region, so traffic may be misrouted"
          runbook_url: docs/operations/troubleshooting.md#meshkitregiondrift
