# promtool test rules alerts.test.yaml
# Each test queries all firing alerts through Prometheus's ALERTS series, so it also checks that no other alert fires.
rule_files: [alerts.yaml]
evaluation_interval: 1m

tests:
  # 24 hours in which nothing is wrong: calls fail now and then, compactions take disk and give it back, one node is a little
  # behind at every scrape, some peers expire, shards change their owners, certificate files are replaced one by one.
  - name: a quiet day
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x1440'}
      - {series: 'meshkit_process_uptime_seconds{job="meshkit", instance="a"}', values: '9000+60x1440'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="a"}', values: '1+0x1440'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="a"}', values: '7+0x1440'}
      - {series: 'meshkit_raft_troubled{job="meshkit", instance="a"}', values: '0+0x1440'}
      - {series: 'meshkit_revision{job="meshkit", instance="a"}', values: '100000+5000x1440'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="a", code="OK"}', values: '0+600x1440'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="a", code="NOT_FOUND"}', values: '0+60x1440'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="a", code="INTERNAL"}', values: '0+0x700 5+0x739'}
      - {series: 'meshkit_admission_refused_total{job="meshkit", instance="a", limit="rate"}', values: '0+3x1440'}
      - {series: 'meshkit_raft_log_entries_total{job="meshkit", instance="a"}', values: '0+600x1440'}
      - {series: 'meshkit_raft_log_sync_duration_seconds{job="meshkit", instance="a", quantile="0.99"}', values: '0.02+0x1440'}
      - {series: 'meshkit_raft_election_timeout_seconds{job="meshkit", instance="a"}', values: '1+0x1440'}
      - {series: 'meshkit_disk_free_bytes{job="meshkit", instance="a"}', values: '30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59'}
      - {series: 'meshkit_disk_reserve_bytes{job="meshkit", instance="a"}', values: '2e9+0x1440'}
      - {series: 'meshkit_disk_size_bytes{job="meshkit", instance="a"}', values: '100e9+0x1440'}
      - {series: 'meshkit_disk_low{job="meshkit", instance="a"}', values: '0+0x1440'}
      - {series: 'meshkit_records{job="meshkit", instance="a", kind="shard"}', values: '100000+10x1440'}
      - {series: 'meshkit_records_max{job="meshkit", instance="a", kind="shard"}', values: '1e6+0x1440'}
      - {series: 'meshkit_records{job="meshkit", instance="a", kind="replication"}', values: '1+0x1440'}
      - {series: 'meshkit_records_max{job="meshkit", instance="a", kind="replication"}', values: '1+0x1440'}
      - {series: 'meshkit_leases{job="meshkit", instance="a", state="alive"}', values: '900+0x1440'}
      - {series: 'meshkit_lease_expiries_total{job="meshkit", instance="a"}', values: '0+0x600 3+0x839'}
      - {series: 'meshkit_lease_expiry_guard_engaged{job="meshkit", instance="a"}', values: '0+0x1440'}
      - {series: 'meshkit_rebalance_namespace_shards_unowned{job="meshkit", instance="a", shard_namespace="orders"}', values: '0+0x300 40+0x2 0+0x1136'}
      - {series: 'omnirelay_tls_certificate_expiry_seconds{job="meshkit", instance="a", endpoint="clients"}', values: '30000000-60x1440'}
      - {series: 'omnirelay_tls_certificate_validity_seconds{job="meshkit", instance="a", endpoint="clients"}', values: '71280000+0x1440'}
      - {series: 'omnirelay_tls_problem{job="meshkit", instance="a", endpoint="clients"}', values: '0+0x500 1+0x2 0+0x936'}
      - {series: 'meshkit_access_admin_seconds{job="meshkit", instance="a"}', values: '1e12+0x1440'}
      - {series: 'meshkit_access_ending{job="meshkit", instance="a", kind="token"}', values: '0+0x1440'}
      - {series: 'omnirelay_policy_violations{job="meshkit", instance="a"}', values: '0+0x1440'}
      - {series: 'omnirelay_config_valid{job="meshkit", instance="a"}', values: '1+0x800 0+0x5 1+0x633'}
      - {series: 'omnirelay_downgrades_total{job="meshkit", instance="a", reason="quic_blocked"}', values: '0+5x1440'}
      - {series: 'omnirelay_negotiated_total{job="meshkit", instance="a"}', values: '0+700x1440'}
      - {series: 'up{job="meshkit", instance="b"}', values: '1+0x1440'}
      - {series: 'meshkit_process_uptime_seconds{job="meshkit", instance="b"}', values: '9000+60x1440'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="b"}', values: '1+0x1440'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="b"}', values: '7+0x1440'}
      - {series: 'meshkit_raft_troubled{job="meshkit", instance="b"}', values: '0+0x1440'}
      - {series: 'meshkit_revision{job="meshkit", instance="b"}', values: '98000+5000x1440'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="b", code="OK"}', values: '0+600x1440'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="b", code="NOT_FOUND"}', values: '0+60x1440'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="b", code="INTERNAL"}', values: '0+0x700 5+0x739'}
      - {series: 'meshkit_admission_refused_total{job="meshkit", instance="b", limit="rate"}', values: '0+3x1440'}
      - {series: 'meshkit_raft_log_entries_total{job="meshkit", instance="b"}', values: '0+600x1440'}
      - {series: 'meshkit_raft_log_sync_duration_seconds{job="meshkit", instance="b", quantile="0.99"}', values: '0.02+0x1440'}
      - {series: 'meshkit_raft_election_timeout_seconds{job="meshkit", instance="b"}', values: '1+0x1440'}
      - {series: 'meshkit_disk_free_bytes{job="meshkit", instance="b"}', values: '30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59'}
      - {series: 'meshkit_disk_reserve_bytes{job="meshkit", instance="b"}', values: '2e9+0x1440'}
      - {series: 'meshkit_disk_size_bytes{job="meshkit", instance="b"}', values: '100e9+0x1440'}
      - {series: 'meshkit_disk_low{job="meshkit", instance="b"}', values: '0+0x1440'}
      - {series: 'meshkit_records{job="meshkit", instance="b", kind="shard"}', values: '100000+10x1440'}
      - {series: 'meshkit_records_max{job="meshkit", instance="b", kind="shard"}', values: '1e6+0x1440'}
      - {series: 'meshkit_leases{job="meshkit", instance="b", state="alive"}', values: '0+0x1440'}
      - {series: 'meshkit_lease_expiries_total{job="meshkit", instance="b"}', values: '0+0x1440'}
      - {series: 'meshkit_lease_expiry_guard_engaged{job="meshkit", instance="b"}', values: '0+0x1440'}
      - {series: 'omnirelay_tls_certificate_expiry_seconds{job="meshkit", instance="b", endpoint="clients"}', values: '30000000-60x1440'}
      - {series: 'omnirelay_tls_certificate_validity_seconds{job="meshkit", instance="b", endpoint="clients"}', values: '71280000+0x1440'}
      - {series: 'omnirelay_tls_problem{job="meshkit", instance="b", endpoint="clients"}', values: '0+0x500 1+0x2 0+0x936'}
      - {series: 'meshkit_access_admin_seconds{job="meshkit", instance="b"}', values: '1e12+0x1440'}
      - {series: 'meshkit_access_ending{job="meshkit", instance="b", kind="token"}', values: '0+0x1440'}
      - {series: 'omnirelay_policy_violations{job="meshkit", instance="b"}', values: '0+0x1440'}
      - {series: 'omnirelay_config_valid{job="meshkit", instance="b"}', values: '1+0x800 0+0x5 1+0x633'}
      - {series: 'omnirelay_downgrades_total{job="meshkit", instance="b", reason="quic_blocked"}', values: '0+5x1440'}
      - {series: 'omnirelay_negotiated_total{job="meshkit", instance="b"}', values: '0+700x1440'}
      - {series: 'up{job="meshkit", instance="c"}', values: '1+0x1440'}
      - {series: 'meshkit_process_uptime_seconds{job="meshkit", instance="c"}', values: '9000+60x1440'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="c"}', values: '1+0x1440'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="c"}', values: '7+0x1440'}
      - {series: 'meshkit_raft_troubled{job="meshkit", instance="c"}', values: '0+0x1440'}
      - {series: 'meshkit_revision{job="meshkit", instance="c"}', values: '96000+5000x1440'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="c", code="OK"}', values: '0+600x1440'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="c", code="NOT_FOUND"}', values: '0+60x1440'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="c", code="INTERNAL"}', values: '0+0x700 5+0x739'}
      - {series: 'meshkit_admission_refused_total{job="meshkit", instance="c", limit="rate"}', values: '0+3x1440'}
      - {series: 'meshkit_raft_log_entries_total{job="meshkit", instance="c"}', values: '0+600x1440'}
      - {series: 'meshkit_raft_log_sync_duration_seconds{job="meshkit", instance="c", quantile="0.99"}', values: '0.02+0x1440'}
      - {series: 'meshkit_raft_election_timeout_seconds{job="meshkit", instance="c"}', values: '1+0x1440'}
      - {series: 'meshkit_disk_free_bytes{job="meshkit", instance="c"}', values: '30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59 30e9-1e8x59 24e9+0x59'}
      - {series: 'meshkit_disk_reserve_bytes{job="meshkit", instance="c"}', values: '2e9+0x1440'}
      - {series: 'meshkit_disk_size_bytes{job="meshkit", instance="c"}', values: '100e9+0x1440'}
      - {series: 'meshkit_disk_low{job="meshkit", instance="c"}', values: '0+0x1440'}
      - {series: 'meshkit_records{job="meshkit", instance="c", kind="shard"}', values: '100000+10x1440'}
      - {series: 'meshkit_records_max{job="meshkit", instance="c", kind="shard"}', values: '1e6+0x1440'}
      - {series: 'meshkit_leases{job="meshkit", instance="c", state="alive"}', values: '0+0x1440'}
      - {series: 'meshkit_lease_expiries_total{job="meshkit", instance="c"}', values: '0+0x1440'}
      - {series: 'meshkit_lease_expiry_guard_engaged{job="meshkit", instance="c"}', values: '0+0x1440'}
      - {series: 'omnirelay_tls_certificate_expiry_seconds{job="meshkit", instance="c", endpoint="clients"}', values: '30000000-60x1440'}
      - {series: 'omnirelay_tls_certificate_validity_seconds{job="meshkit", instance="c", endpoint="clients"}', values: '71280000+0x1440'}
      - {series: 'omnirelay_tls_problem{job="meshkit", instance="c", endpoint="clients"}', values: '0+0x500 1+0x2 0+0x936'}
      - {series: 'meshkit_access_admin_seconds{job="meshkit", instance="c"}', values: '1e12+0x1440'}
      - {series: 'meshkit_access_ending{job="meshkit", instance="c", kind="token"}', values: '0+0x1440'}
      - {series: 'omnirelay_policy_violations{job="meshkit", instance="c"}', values: '0+0x1440'}
      - {series: 'omnirelay_config_valid{job="meshkit", instance="c"}', values: '1+0x800 0+0x5 1+0x633'}
      - {series: 'omnirelay_downgrades_total{job="meshkit", instance="c", reason="quic_blocked"}', values: '0+5x1440'}
      - {series: 'omnirelay_negotiated_total{job="meshkit", instance="c"}', values: '0+700x1440'}
    promql_expr_test:
      - expr: count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[1d]))
        eval_time: 24h
        exp_samples: []

  - name: a restart of one node
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x60'}
      - {series: 'meshkit_process_uptime_seconds{job="meshkit", instance="a"}', values: '9000+60x60'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="a"}', values: '1+0x60'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="a"}', values: '7+0x60'}
      - {series: 'meshkit_raft_troubled{job="meshkit", instance="a"}', values: '0+0x60'}
      - {series: 'meshkit_revision{job="meshkit", instance="a"}', values: '1000+5000x60'}
      - {series: 'up{job="meshkit", instance="b"}', values: '1+0x60'}
      - {series: 'meshkit_process_uptime_seconds{job="meshkit", instance="b"}', values: '9000+60x60'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="b"}', values: '1+0x60'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="b"}', values: '7+0x60'}
      - {series: 'meshkit_raft_troubled{job="meshkit", instance="b"}', values: '0+0x60'}
      - {series: 'meshkit_revision{job="meshkit", instance="b"}', values: '1000+5000x60'}
      - {series: 'up{job="meshkit", instance="c"}', values: '1+0x20 0 1+0x38'}
      - {series: 'meshkit_process_uptime_seconds{job="meshkit", instance="c"}', values: '9000+60x20 _ 40+60x38'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="c"}', values: '1+0x20 _ 1+0x38'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="c"}', values: '7+0x20 _ 7+0x38'}
      - {series: 'meshkit_raft_troubled{job="meshkit", instance="c"}', values: '0+0x20 _ 1 0+0x37'}
      - {series: 'meshkit_revision{job="meshkit", instance="c"}', values: '1000+5000x20 _ 101000+0x1 116000+5000x36'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 23m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: []

  - name: a change of the leader
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x60'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="a"}', values: '1+0x20 0 1+0x38'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="a"}', values: '7+0x20 9+0x39'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="a", code="OK"}', values: '0+600x60'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="a", code="LEADERSHIP_LOST"}', values: '0+0x20 50+0x39'}
      - {series: 'meshkit_lease_expiry_guard_engaged{job="meshkit", instance="a"}', values: '0+0x60'}
      - {series: 'up{job="meshkit", instance="b"}', values: '1+0x60'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="b"}', values: '1+0x20 0 1+0x38'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="b"}', values: '7+0x20 9+0x39'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="b", code="OK"}', values: '0+600x60'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="b", code="LEADERSHIP_LOST"}', values: '0+0x20 50+0x39'}
      - {series: 'meshkit_lease_expiry_guard_engaged{job="meshkit", instance="b"}', values: '0+0x60'}
      - {series: 'up{job="meshkit", instance="c"}', values: '1+0x60'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="c"}', values: '1+0x20 0 1+0x38'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="c"}', values: '7+0x20 9+0x39'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="c", code="OK"}', values: '0+600x60'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="c", code="LEADERSHIP_LOST"}', values: '0+0x20 50+0x39'}
      - {series: 'meshkit_lease_expiry_guard_engaged{job="meshkit", instance="c"}', values: '0+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 21m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: []

  # Missing scrapes say nothing about the registry. The only alert is that Prometheus knows no node.
  - name: an hour without scrapes
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x20 _x60 1+0x30'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="a"}', values: '1+0x20 _x60 1+0x30'}
      - {series: 'meshkit_revision{job="meshkit", instance="a"}', values: '1000+5000x20 _x60 400000+5000x30'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="a"}', values: '7+0x20 _x60 7+0x30'}
      - {series: 'up{job="meshkit", instance="b"}', values: '1+0x20 _x60 1+0x30'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="b"}', values: '1+0x20 _x60 1+0x30'}
      - {series: 'meshkit_revision{job="meshkit", instance="b"}', values: '1000+5000x20 _x60 400000+5000x30'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="b"}', values: '7+0x20 _x60 7+0x30'}
      - {series: 'up{job="meshkit", instance="c"}', values: '1+0x20 _x60 1+0x30'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="c"}', values: '1+0x20 _x60 1+0x30'}
      - {series: 'meshkit_revision{job="meshkit", instance="c"}', values: '1000+5000x20 _x60 400000+5000x30'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="c"}', values: '7+0x20 _x60 7+0x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="MeshkitNotWatched"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 82m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 110m
        exp_samples: []

  - name: one node is gone
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x30'}
      - {series: 'up{job="meshkit", instance="b"}', values: '1+0x30'}
      - {series: 'up{job="meshkit", instance="c"}', values: '1+0x10 0+0x20'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="a"}', values: '1+0x10 1+0x20'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="b"}', values: '1+0x10 1+0x20'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="c"}', values: '1+0x10 stale'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="MeshkitNodeDown"}', value: 1}

  - name: a majority is gone
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x30'}
      - {series: 'up{job="meshkit", instance="b"}', values: '1+0x10 0+0x20'}
      - {series: 'up{job="meshkit", instance="c"}', values: '1+0x10 0+0x20'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="a"}', values: '1+0x10 0+0x20'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="b"}', values: '1+0x10 stale'}
      - {series: 'meshkit_raft_leader_known{job="meshkit", instance="c"}', values: '1+0x10 stale'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="MeshkitNoLeader"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="MeshkitNodeDown"}', value: 2}
          - {labels: '{alertname="MeshkitNoLeader"}', value: 1}

  - name: all nodes are gone
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x10 0+0x20'}
      - {series: 'up{job="meshkit", instance="b"}', values: '1+0x10 0+0x20'}
      - {series: 'up{job="meshkit", instance="c"}', values: '1+0x10 0+0x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="MeshkitAllNodesDown"}', value: 1}

  - name: a member keeps no pace, and another is in trouble
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x800'}
      - {series: 'meshkit_revision{job="meshkit", instance="a"}', values: '1000+5000x40'}
      - {series: 'meshkit_revision{job="meshkit", instance="b"}', values: '1000+5000x40'}
      - {series: 'meshkit_revision{job="meshkit", instance="c"}', values: '1000+10x40'}
      - {series: 'meshkit_raft_troubled{job="meshkit", instance="a"}', values: '0+0x40'}
      - {series: 'meshkit_raft_troubled{job="meshkit", instance="b"}', values: '1+0x40'}
      - {series: 'meshkit_raft_troubled{job="meshkit", instance="c"}', values: '0+0x40'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="MeshkitMemberBehind"}', value: 2}

  - name: a repair stops halfway
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x800'}
      - {series: 'meshkit_members_without_vote{job="meshkit", instance="a"}', values: '1+0x40'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="MeshkitMemberWithoutVote"}', value: 1}

  - name: elections without end
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x800'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="a"}', values: '1+1x40'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="b"}', values: '1+1x40'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="c"}', values: '1+1x40'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="MeshkitLeaderChangesOften"}', value: 1}

  # A node that was cut off sees all terms at once.
  - name: a node comes back after a day
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x800'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="a"}', values: '90+0x40'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="b"}', values: '90+0x40'}
      - {series: 'meshkit_raft_term{job="meshkit", instance="c"}', values: '7+0x20 90+0x19'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: a disk fills, and is full
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x800'}
      - {series: 'meshkit_disk_free_bytes{job="meshkit", instance="a"}', values: '40e9-5e7x780'}
      - {series: 'meshkit_disk_reserve_bytes{job="meshkit", instance="a"}', values: '2e9+0x780'}
      - {series: 'meshkit_disk_size_bytes{job="meshkit", instance="a"}', values: '100e9+0x780'}
      - {series: 'meshkit_disk_low{job="meshkit", instance="a"}', values: '0+0x760 1+0x19'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3h
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7h
        exp_samples:
          - {labels: '{alertname="MeshkitDiskFillsSoon"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 765m
        exp_samples:
          - {labels: '{alertname="MeshkitDiskLow"}', value: 1}

  - name: everything else at once
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x800'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="a", code="OK"}', values: '0+600x130'}
      - {series: 'meshkit_requests_total{job="meshkit", instance="a", code="NO_QUORUM"}', values: '0+60x130'}
      - {series: 'meshkit_admission_refused_total{job="meshkit", instance="a", limit="node"}', values: '0+9x130'}
      - {series: 'meshkit_lease_expiries_total{job="meshkit", instance="a"}', values: '0+2x130'}
      - {series: 'meshkit_leases{job="meshkit", instance="a", state="alive"}', values: '80+0x130'}
      - {series: 'meshkit_lease_expiry_guard_engaged{job="meshkit", instance="a"}', values: '1+0x130'}
      - {series: 'meshkit_raft_log_sync_duration_seconds{job="meshkit", instance="a", quantile="0.99"}', values: '0.8+0x130'}
      - {series: 'meshkit_raft_election_timeout_seconds{job="meshkit", instance="a"}', values: '1+0x130'}
      - {series: 'meshkit_raft_log_entries_total{job="meshkit", instance="a"}', values: '0+600x130'}
      - {series: 'meshkit_records{job="meshkit", instance="a", kind="peer"}', values: '81+0x130'}
      - {series: 'meshkit_records_max{job="meshkit", instance="a", kind="peer"}', values: '100+0x130'}
      - {series: 'meshkit_rebalance_namespace_shards_unowned{job="meshkit", instance="a", shard_namespace="orders"}', values: '3+0x130'}
      - {series: 'meshkit_rebalance_namespace_failed{job="meshkit", instance="a", shard_namespace="orders"}', values: '1+0x130'}
      - {series: 'omnirelay_tls_certificate_expiry_seconds{job="meshkit", instance="a", endpoint="clients"}', values: '16000-60x130'}
      - {series: 'omnirelay_tls_certificate_validity_seconds{job="meshkit", instance="a", endpoint="clients"}', values: '86400+0x130'}
      - {series: 'omnirelay_config_valid{job="meshkit", instance="a"}', values: '0+0x130'}
      - {series: 'omnirelay_tls_problem{job="meshkit", instance="a", endpoint="clients"}', values: '1+0x130'}
      - {series: 'meshkit_access_admin_seconds{job="meshkit", instance="a"}', values: '600000-60x130'}
      - {series: 'meshkit_restore_in_progress{job="meshkit", instance="a"}', values: '1+0x130'}
      - {series: 'meshkit_access_ending{job="meshkit", instance="a", kind="token"}', values: '2+0x130'}
      - {series: 'omnirelay_policy_violations{job="meshkit", instance="a"}', values: '2+0x130'}
      - {series: 'omnirelay_downgrades_total{job="meshkit", instance="a", reason="quic_blocked"}', values: '0+50x130'}
      - {series: 'omnirelay_negotiated_total{job="meshkit", instance="a"}', values: '0+100x130'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - {labels: '{alertname="MeshkitAdministrationEnds"}', value: 1}
          - {labels: '{alertname="MeshkitCallsFail"}', value: 1}
          - {labels: '{alertname="MeshkitCertificateEnds"}', value: 1}
          - {labels: '{alertname="MeshkitCertificateNotUsed"}', value: 1}
          - {labels: '{alertname="MeshkitConfigurationRefused"}', value: 1}
          - {labels: '{alertname="MeshkitCredentialsEnd"}', value: 1}
          - {labels: '{alertname="MeshkitExpiryGuardEngaged"}', value: 1}
          - {labels: '{alertname="MeshkitLogSlow"}', value: 1}
          - {labels: '{alertname="MeshkitOverloaded"}', value: 1}
          - {labels: '{alertname="MeshkitPeersExpire"}', value: 1}
          - {labels: '{alertname="MeshkitPolicyViolated"}', value: 1}
          - {labels: '{alertname="MeshkitQuicBlocked"}', value: 1}
          - {labels: '{alertname="MeshkitRecordsNearLimit"}', value: 1}
          - {labels: '{alertname="MeshkitRestoreUnfinished"}', value: 1}
          - {labels: '{alertname="MeshkitShardsUnowned"}', value: 1}

  - name: a node starts again and again
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x800'}
      - {series: 'meshkit_process_uptime_seconds{job="meshkit", instance="a"}', values: '9+0x5 8+0x5 7+0x5 6+0x5 5+0x40'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="MeshkitNodeRestarts"}', value: 1}

  - name: one namespace is abandoned, and later a plan fails in a second and a shard is quarantined in a third
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x800'}
      - {series: 'meshkit_rebalance_namespace_shards_unowned{job="meshkit", instance="a", shard_namespace="old"}', values: '8+0x60'}
      - {series: 'meshkit_rebalance_namespace_failed{job="meshkit", instance="a", shard_namespace="old"}', values: '1+0x60'}
      - {series: 'meshkit_rebalance_namespace_failed{job="meshkit", instance="a", shard_namespace="mail"}', values: '_x15 1+0x45'}
      - {series: 'meshkit_rebalance_namespace_failed{job="meshkit", instance="a", shard_namespace="orders"}', values: '_x15 1+0x45'}
      - {series: 'meshkit_rebalance_shard_quarantined{job="meshkit", instance="a", shard_namespace="orders", shard="s7"}', values: '_x15 1+0x45'}
    promql_expr_test:
      - expr: count by (alertname, shard_namespace, shard) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="MeshkitRebalanceFailed", shard_namespace="mail"}', value: 1}
          - {labels: '{alertname="MeshkitShardQuarantined", shard_namespace="orders", shard="s7"}', value: 1}
          - {labels: '{alertname="MeshkitShardsUnowned", shard_namespace="old"}', value: 1}

  - name: an import, a short fence, a failover, and one node that does not reach the other region
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit-eu", instance="a"}', values: '1+0x60'}
      - {series: 'mesh_replication_role{job="meshkit-eu", instance="a", role="primary"}', values: '1+0x60'}
      - {series: 'mesh_replication_lag_seconds{job="meshkit-eu", instance="a", region="us"}', values: '0 40 90 50 0+0x56'}
      - {series: 'mesh_replication_silent_seconds{job="meshkit-eu", instance="a", region="us"}', values: '1+0x60'}
      - {series: 'mesh_replication_lag_seconds{job="meshkit-eu", instance="b", region="us"}', values: '0+60x60'}
      - {series: 'mesh_replication_silent_seconds{job="meshkit-eu", instance="b", region="us"}', values: '0+60x60'}
      - {series: 'mesh_replication_fenced{job="meshkit-eu", instance="a"}', values: '0+0x9 1+0x5 0+0x44'}
      - {series: 'mesh_replication_failing_over{job="meshkit-eu", instance="a"}', values: '0+0x29 1 0+0x29'}
      - {series: 'mesh_replication_lost_records{job="meshkit-eu", instance="a"}', values: '0+0x60'}
      - {series: 'mesh_replication_role{job="meshkit-eu", instance="a", role="invalidated"}', values: '0+0x60'}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[60m])
        eval_time: 60m
        exp_samples: []

  - name: a region is gone, so its lag is no alert of its own
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit-eu", instance="a"}', values: '1+0x60'}
      - {series: 'mesh_replication_role{job="meshkit-eu", instance="a", role="primary"}', values: '1+0x60'}
      - {series: 'mesh_replication_lag_seconds{job="meshkit-eu", instance="a", region="us"}', values: '0+60x60'}
      - {series: 'mesh_replication_silent_seconds{job="meshkit-eu", instance="a", region="us"}', values: '0+60x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="MeshkitRegionSilent"}', value: 1}

  - name: a region answers and falls behind
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit-eu", instance="a"}', values: '1+0x60'}
      - {series: 'mesh_replication_role{job="meshkit-eu", instance="a", role="primary"}', values: '1+0x60'}
      - {series: 'mesh_replication_role{job="meshkit-us", instance="u", role="primary"}', values: '0+0x60'}
      - {series: 'mesh_replication_lag_seconds{job="meshkit-eu", instance="a", region="us"}', values: '0+20x60'}
      - {series: 'mesh_replication_silent_seconds{job="meshkit-eu", instance="a", region="us"}', values: '1+0x60'}
      - {series: 'mesh_replication_lag_seconds{job="meshkit-us", instance="u", region="us"}', values: '0+20x60'}
      - {series: 'mesh_replication_silent_seconds{job="meshkit-us", instance="u", region="us"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="MeshkitReplicationLags"}', value: 1}

  - name: a former primary is back, and has lost nothing
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit-eu", instance="a"}', values: '1+0x60'}
      - {series: 'mesh_replication_role{job="meshkit-eu", instance="a", role="invalidated"}', values: '1+0x60'}
      - {series: 'mesh_replication_lost_records{job="meshkit-eu", instance="a"}', values: '0+0x60'}
      - {series: 'mesh_replication_fenced{job="meshkit-eu", instance="a"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="MeshkitRegionInvalidated"}', value: 1}

  - name: a failover does not end
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit-eu", instance="a"}', values: '1+0x60'}
      - {series: 'mesh_replication_failing_over{job="meshkit-eu", instance="a"}', values: '0 1+0x59'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="MeshkitFailoverStuck"}', value: 1}

  - name: a fence is forgotten and a descriptor is wrong, as both regions know
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit-eu", instance="a"}', values: '1+0x60'}
      - {series: 'mesh_replication_role{job="meshkit-eu", instance="a", role="primary"}', values: '1+0x60'}
      - {series: 'mesh_replication_role{job="meshkit-us", instance="u", role="primary"}', values: '0+0x60'}
      - {series: 'mesh_replication_fenced{job="meshkit-eu", instance="a"}', values: '1+0x60'}
      - {series: 'mesh_replication_fenced{job="meshkit-us", instance="u"}', values: '1+0x60'}
      - {series: 'mesh_replication_drift{job="meshkit-eu", instance="a"}', values: '1+0x60'}
      - {series: 'mesh_replication_drift{job="meshkit-us", instance="u"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="MeshkitRegionDrift"}', value: 1}
          - {labels: '{alertname="MeshkitWritesFenced"}', value: 1}

  - name: a backfill does not end, and has no lag to tell of it
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit-eu", instance="a"}', values: '1+0x60'}
      - {series: 'mesh_replication_role{job="meshkit-eu", instance="a", role="backfilling"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="MeshkitBackfillStuck"}', value: 1}

  - name: one member can issue workload certificates, and none can issue member certificates
    interval: 1m
    input_series:
      - {series: 'up{job="meshkit", instance="a"}', values: '1+0x60'}
      - {series: 'up{job="meshkit", instance="b"}', values: '1+0x60'}
      - {series: 'meshkit_issuing_key{job="meshkit", instance="a", ca="workload"}', values: '1+0x60'}
      - {series: 'meshkit_issuing_key{job="meshkit", instance="b", ca="workload"}', values: '0+0x60'}
      - {series: 'meshkit_issuing_key{job="meshkit", instance="a", ca="member"}', values: '0+0x60'}
      - {series: 'meshkit_issuing_key{job="meshkit", instance="b", ca="member"}', values: '0+0x60'}
    promql_expr_test:
      - expr: count by (alertname, ca) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="MeshkitNoIssuer", ca="member"}', value: 1}

  - name: a clock has jumped back, and log time is ahead
    interval: 1m
    input_series:
      - {series: 'meshkit_clock_offset_seconds{job="meshkit", instance="a"}', values: '-3600+0x20'}
      - {series: 'meshkit_clock_offset_seconds{job="meshkit", instance="b"}', values: '0+0x20'}
      - {series: 'meshkit_log_time_ahead_seconds{job="meshkit", instance="a"}', values: '86400+0x20'}
      - {series: 'meshkit_log_time_ahead_seconds{job="meshkit", instance="b"}', values: '86400+0x20'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", alertname=~"MeshkitClock.*|MeshkitLogTime.*"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="MeshkitClockWrong", instance="a"}', value: 1}
          - {labels: '{alertname="MeshkitLogTimeAhead"}', value: 1}

  - name: mutations wait too long for their turn
    interval: 1m
    input_series:
      - {series: 'meshkit_admission_refused_total{job="meshkit", instance="a", limit="mutations"}', values: '0+9x20'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", alertname="MeshkitOverloaded"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="MeshkitOverloaded", instance="a"}', value: 1}

  - name: disks are slow, stalled and corrupted
    interval: 1m
    input_series:
      - {series: 'meshkit_disk_problem{job="meshkit", instance="a", member="b", kind="slow", path="/b"}', values: '1+0x19 0'}
      - {series: 'meshkit_disk_problem{job="meshkit", instance="a", member="b", kind="stalled", path="/b"}', values: '0+0x19 1'}
      - {series: 'meshkit_disk_problem{job="meshkit", instance="b", member="b", kind="stalled", path="/b"}', values: '0+0x19 1'}
      - {series: 'meshkit_disk_problem{job="meshkit", instance="a", member="c", kind="corruption", path="/c"}', values: '1+0x20'}
      - {series: 'meshkit_disk_problem{job="meshkit", instance="a", member="d", kind="slow", path="/d"}', values: '1+0x10 0+0x9'}
      - {series: 'meshkit_disk_last_repair_timestamp_seconds{job="meshkit", instance="a"}', values: '60+0x20'}
      - {series: 'meshkit_disk_last_repair_timestamp_seconds{job="meshkit", instance="b"}', values: '0+0x20'}
      - {series: 'meshkit_hash_checks_total{job="meshkit", instance="a", result="disputed"}', values: '0+0x10 1+0x9'}
      - {series: 'meshkit_hash_checks_total{job="meshkit", instance="b", result="agreed"}', values: '0+1x20'}
    promql_expr_test:
      - expr: count by (alertname, instance, member, path) (ALERTS{alertstate="firing", alertname=~"Meshkit(Disk|Hash).*"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="MeshkitDiskSlow", member="b", path="/b"}', value: 1}
          - {labels: '{alertname="MeshkitDiskCorrupted", member="c", path="/c"}', value: 1}
          - {labels: '{alertname="MeshkitDiskRepaired", instance="a"}', value: 1}
          - {labels: '{alertname="MeshkitHashesDiffer", instance="a"}', value: 1}

  - name: a log with few writes is slow, and an idle one only looks slow
    interval: 1m
    input_series:
      - {series: 'meshkit_raft_log_sync_duration_seconds{job="meshkit", instance="a", quantile="0.99"}', values: '3+0x20'}
      - {series: 'meshkit_raft_log_sync_duration_seconds{job="meshkit", instance="b", quantile="0.99"}', values: '3+0x20'}
      - {series: 'meshkit_raft_election_timeout_seconds{job="meshkit", instance="a"}', values: '1+0x20'}
      - {series: 'meshkit_raft_election_timeout_seconds{job="meshkit", instance="b"}', values: '1+0x20'}
      - {series: 'meshkit_raft_log_entries_total{job="meshkit", instance="a"}', values: '0+2x20'}
      - {series: 'meshkit_raft_log_entries_total{job="meshkit", instance="b"}', values: '5+0x20'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", alertname="MeshkitLogSlow"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="MeshkitLogSlow", instance="a"}', value: 1}

  - name: a cluster cannot fail over, and then does
    interval: 1m
    input_series:
      - {series: 'meshkit_cluster_failovers_blocked{job="meshkit", instance="a"}', values: '0+0x4 1+0x4 0+0x30'}
      - {series: 'meshkit_cluster_failovers_total{job="meshkit", instance="a"}', values: '0+0x10 1+0x29'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~"MeshkitClusterFail.*"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="MeshkitClusterFailoverBlocked"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~"MeshkitClusterFail.*"})
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="MeshkitClusterFailedOver"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~"MeshkitClusterFail.*"})
        eval_time: 35m
        exp_samples: []

  - name: the guard's alert says what is held, why and until when
    interval: 1m
    input_series:
      - {series: 'meshkit_lease_expiry_guard_engaged{job="meshkit", instance="a"}', values: '1+0x10'}
      - {series: 'meshkit_leases{job="meshkit", instance="a", state="held"}', values: '40+0x10'}
      - {series: 'meshkit_lease_expiry_guard_end_timestamp_seconds{job="meshkit", instance="a"}', values: '3600+0x4 0+0x5'}
    alert_rule_test:
      - alertname: MeshkitExpiryGuardEngaged
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: meshkit, severity: critical}
            exp_annotations:
              summary: >-
                The mass-expiry guard of meshkit is delaying the expiry of 40 overdue peers until
                1970-01-01 01:00:00 +0000 UTC, because keep-alives have not been reaching the registry
              runbook_url: docs/operations/troubleshooting.md#meshkitexpiryguardengaged
      - alertname: MeshkitExpiryGuardEngaged
        eval_time: 8m
        exp_alerts:
          - exp_labels: {job: meshkit, severity: critical}
            exp_annotations:
              summary: >-
                The mass-expiry guard of meshkit is delaying the expiry of 40 overdue peers until
                they return or an operator releases the guard, because too many stopped renewing at once
              runbook_url: docs/operations/troubleshooting.md#meshkitexpiryguardengaged
