peers:
  - id: eu-gateway-1
    meta:
      version: 2
      createRevision: 7
      modRevision: 42
      updatedAt: "2026-05-28T20:26:40Z"
      updatedBy: admin
      changeTicket: ""
      labels:
        machine: c7g
        team: edge
      annotations: {}
      versionVector: {}
      restoredFromRevision: 0
    role: gateway
    clusterId: eu
    region: eu-central-1
    zone: eu-central-1a
    meshVersion: 2.8.1
    wireVersions:
      - "1"
      - "2"
    apiVersions: []
    capabilities: []
    endpoints:
      - transport: grpc
        address: 10.0.0.1:443
    status: alive
    adminState: cordoned
    handsOver: false
    quarantined: false
