# The records that the programs expect. No other release's programs use these names.
apiVersion: meshkit.io/v1
kind: Mesh
peers:
  - {id: billing-eu-a, role: billing, region: eu, zone: a, endpoints: [{transport: grpc, address: "127.0.0.1:7101"}]}
  - {id: billing-eu-b, role: billing, region: eu, zone: b, endpoints: [{transport: grpc, address: "127.0.0.1:7102"}]}
  - {id: billing-us-a, role: billing, region: us, zone: a, endpoints: [{transport: grpc, address: "127.0.0.1:7103"}]}
shards:
  - {namespace: invoices, shardId: i-0, strategyId: rendezvous}
  - {namespace: invoices, shardId: i-1, strategyId: rendezvous}
  - {namespace: invoices, shardId: i-2, strategyId: rendezvous}
  - {namespace: invoices, shardId: i-3, strategyId: rendezvous}
