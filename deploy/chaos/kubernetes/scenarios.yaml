# Applying this runs the live scenarios once, on the quorum of its secret; see docs/operations/chaos.md.
apiVersion: batch/v1
kind: Job
metadata: {name: meshkit-scenarios}
spec:
  # Do not repeat a failed run against the quorum.
  backoffLimit: 0
  template:
    spec:
      automountServiceAccountToken: false
      restartPolicy: Never
      securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: scenarios
          image: meshkit-registry:latest
          args: [chaos, run, /etc/chaos/chaos-scenarios.yaml, --only, live, --context, /run/context, --yes]
          resources: {requests: {cpu: 100m, memory: 1Gi}, limits: {memory: 1Gi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/meshkit-registry}
            - {name: files, mountPath: /etc/chaos}
            - {name: context, mountPath: /run/context}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: meshkit-scenarios}}
        - {name: files, configMap: {name: meshkit-chaos}}
        - {name: context, secret: {secretName: meshkit-scenarios}}
        - {name: tmp, emptyDir: {}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: meshkit-scenarios}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
