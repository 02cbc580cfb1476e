# A quorum to inject faults into, and an agent that probes it; docs/operations/chaos.md says how to use it. For testing only: every container
# has all keys.
x-image: &image
  image: ${MESHKIT_IMAGE:-meshkit-registry:0.8.0-SNAPSHOT}
  volumes: ["data:/var/lib/meshkit-registry", ".:/etc/chaos:ro"]

x-node: &node
  <<: *image
  restart: unless-stopped
  stop_grace_period: 40s
  environment: {OMNIRELAY_CHAOS_ENABLED: "true", OMNIRELAY_PROBES_CANARY_INTERVAL_MS: "2000"}
  depends_on: {files: {condition: service_completed_successfully}}

x-client: &client
  <<: *image
  healthcheck: {disable: true}
  depends_on:
    node-1: {condition: service_healthy}
    node-2: {condition: service_healthy}
    node-3: {condition: service_healthy}

services:
  files:
    <<: *image
    entrypoint: [sh, -c, "[ -e quorum ] || omnirelay quorum init --data quorum --host node-1,node-2,node-3"]
  node-1: {<<: *node, command: [server, run, --config, quorum/node-1/server.yaml]}
  node-2: {<<: *node, command: [server, run, --config, quorum/node-2/server.yaml]}
  node-3: {<<: *node, command: [server, run, --config, quorum/node-3/server.yaml]}
  agent:
    <<: *client
    command: [probe, run, --config, /etc/chaos/probes.yaml, --context, quorum, --listen, "0.0.0.0:9470"]
    ports: ["127.0.0.1:9470:9470"]
  scenarios:
    <<: *client
    profiles: [scenarios]
    command: [chaos, run, /etc/chaos/chaos-scenarios.yaml, --only, live, --context, quorum, --yes]

volumes:
  data: {}
