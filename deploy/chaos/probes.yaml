# For `omnirelay probe run --config`; docs/operations/monitoring.md has all fields. canary and propagation need probes.canary-interval-ms on
# the nodes.
probes:
  - {kind: reads, interval: 1m, timeout: 30s}
  - {kind: streams, interval: 1m}
  - {name: http3, kind: transport, params: {transport: http3}}
  - {name: http2, kind: transport, params: {transport: http2}}
  - {kind: certificates, interval: 1h, params: {days: 14}}
  - {kind: canary, interval: 10s}
  - {kind: propagation, timeout: 30s, latencyMax: 1s}
