# The records that the programs expect. No other release's programs use these names.
apiVersion: meshkit.io/v1
kind: Mesh
peers:
  - {id: catalog-eu-a, role: catalog, region: eu, zone: a, meta: {labels: {tier: hot}}, endpoints: [{transport: http, address: "127.0.0.1:7201"}]}
  - {id: catalog-eu-b, role: catalog, region: eu, zone: b, endpoints: [{transport: tcp, address: "127.0.0.1:7202"}]}
