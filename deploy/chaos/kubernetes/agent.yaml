# The agent that runs synthetic checks, as an addition to deploy/kubernetes; docs/operations/chaos.md says how to provide its files.
apiVersion: apps/v1
kind: Deployment
metadata: {name: meshkit-agent}
spec:
  # One agent at a time may use the volume.
  strategy: {type: Recreate}
  selector: {matchLabels: {app.kubernetes.io/name: meshkit-agent}}
  template:
    metadata: {labels: {app.kubernetes.io/name: meshkit-agent}}
    spec:
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: agent
          image: meshkit-registry:latest
          args: [probe, run, --config, /etc/chaos/probes.yaml, --context, /run/context, --listen, "0.0.0.0:9470"]
          resources: {requests: {cpu: 100m, memory: 1Gi}, limits: {memory: 1Gi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/meshkit-registry}
            - {name: files, mountPath: /etc/chaos}
            - {name: context, mountPath: /run/context}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: meshkit-agent}}
        - {name: files, configMap: {name: meshkit-chaos}}
        - {name: context, secret: {secretName: meshkit-agent}}
        - {name: tmp, emptyDir: {}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: meshkit-agent}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
