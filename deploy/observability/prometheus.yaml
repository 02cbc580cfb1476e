# Prometheus's configuration for one quorum; docs/operations/monitoring.md#metrics-and-alerts says how to get the two files. For another quorum, copy
# the job: its name has to begin with meshkit.
global: {scrape_interval: 15s, evaluation_interval: 15s}
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: meshkit
    scheme: https
    tls_config: {ca_file: ca.pem}
    authorization: {credentials_file: prometheus.token}
    static_configs:
      - targets: ["registry-1.example:9440", "registry-2.example:9440", "registry-3.example:9440"]
