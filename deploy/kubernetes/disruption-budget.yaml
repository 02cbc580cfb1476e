# Generated from chart/templates/disruption-budget.yaml by .ci/release/kubernetes-manifests.
---
# A drain of Kubernetes nodes, or deploy/kubernetes/rollout, evicts one member at a time, and none while another is down.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: meshkit-registry
  labels: {app.kubernetes.io/name: meshkit-registry}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: meshkit-registry}
