# omnirelay mesh export; the last line is: # end
apiVersion: meshkit.io/v1
kind: Mesh
clusters:
  - id: eu
    region: eu-central-1
    state: active
    failoverPolicy:
      mode: manual
      targets:
        - us
      maxLag: 30s
    owners:
      - o
  - id: us
    region: us-east-1
    state: passive
    owners:
      - o
    dependencies:
      - eu
peers:
  - id: p-1
    meta:
      labels:
        "on": "yes"
    clusterId: eu
    meshVersion: "1.10"
    wireVersions:
      - "1"
      - "2"
    adminState: active
  - id: p-2
    clusterId: eu
    adminState: active
shards:
  - namespace: events
    shardId: s-1
    strategyId: ring
    ownerNodeId: p-1
    capacityHint: 1.5
    status: active
config:
  - name: mesh
    document:
      limits:
        rps: 100
      name: "1.10"
      "on": true
quotas: []
rebalancePolicies: []
services: []
roles: []
bindings: []
issuingPolicies: []
policies: []
# end
