# The records that the programs expect. No other release's programs use these names.
apiVersion: meshkit.io/v1
kind: Mesh
peers:
  - {id: depot-a, role: depot, endpoints: [{transport: http, address: "127.0.0.1:7401"}]}
