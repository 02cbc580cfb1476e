# Generated from chart/templates/services.yaml by .ci/release/kubernetes-manifests.
---
# Gives each member a DNS name, for the members and for clients with a client.yaml. A member needs its name before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: meshkit-registry-nodes
  labels: {app.kubernetes.io/name: meshkit-registry}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: meshkit-registry}
  ports:
    - {name: https, port: 9440, targetPort: https}
    - {name: http3, port: 9440, targetPort: http3, protocol: UDP}
    - {name: grpc, port: 9441, targetPort: grpc}
    - {name: raft, port: 9442, targetPort: raft}
    - {name: node, port: 9443, targetPort: node}
---
# Routes to any member that is ready, for callers that know one address only.
apiVersion: v1
kind: Service
metadata:
  name: meshkit-registry
  labels: {app.kubernetes.io/name: meshkit-registry}
spec:
  selector: {app.kubernetes.io/name: meshkit-registry}
  ports:
    - {name: https, port: 9440, targetPort: https}
    - {name: http3, port: 9440, targetPort: http3, protocol: UDP}
    - {name: grpc, port: 9441, targetPort: grpc}
---
# DNS has a service of its own, which is created with both protocols. `kubectl apply` merges ports by their number, and
# would drop the second one if they were added to a service that exists.
apiVersion: v1
kind: Service
metadata:
  name: meshkit-registry-dns
  labels: {app.kubernetes.io/name: meshkit-registry}
spec:
  # This default is explicit so that it also replaces the value of an existing service.
  publishNotReadyAddresses: false
  selector: {app.kubernetes.io/name: meshkit-registry}
  ports:
    - {name: dns, port: 53, targetPort: 8600, protocol: UDP}
    - {name: dns-tcp, port: 53, targetPort: 8600, protocol: TCP}
---
# Without a majority no member is ready, but each still answers from its last known state. This service also routes to dead and
# starting pods, so a resolver should use it only when meshkit-registry-dns does not answer.
apiVersion: v1
kind: Service
metadata:
  name: meshkit-registry-dns-fallback
  labels: {app.kubernetes.io/name: meshkit-registry}
spec:
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: meshkit-registry}
  ports:
    - {name: dns, port: 53, targetPort: 8600, protocol: UDP}
    - {name: dns-tcp, port: 53, targetPort: 8600, protocol: TCP}
