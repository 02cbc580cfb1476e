{{- include "meshkit-registry.validate" . -}}
# Pod N runs node-(N+1) of `omnirelay quorum init`; README.md says how to provide its files.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: meshkit-registry
  labels: {app.kubernetes.io/name: meshkit-registry}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: meshkit-registry-nodes
  # No pod is ready until a majority runs, so all start together.
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ .Values.updateStrategy }}
    {{- if eq .Values.updateStrategy "OnDelete" }}
    # A rolling update would stop a member while another is down, so deploy/kubernetes/rollout replaces the pods instead.
    # The null removes the default that Kubernetes has added to an existing StatefulSet, which it rejects with OnDelete.
    rollingUpdate: null
    {{- else }}
    rollingUpdate: {partition: 0}
    {{- end }}
  selector:
    matchLabels: {app.kubernetes.io/name: meshkit-registry}
  template:
    metadata:
      labels: {app.kubernetes.io/name: meshkit-registry}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # On shutdown, a node transfers leadership and lets calls finish. It exits by itself 25 s after the preStop hook.
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        # Otherwise each start would make the keys accessible to the group, and the node would refuse them.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      {{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" }}
      {{- with get $.Values $field }}
      {{ $field }}: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: meshkit-registry}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: meshkit-registry}
      initContainers:
        # Copies this node's files from the secret only once, because the node renews its certificates in place.
        - name: files
          image: {{ .Values.image }}
          command: [sh, -euc]
          args:
            - |
              cd /var/lib/meshkit-registry
              if [ ! -e node ]; then
                  name=node-$((${HOSTNAME##*-} + 1))
                  rm -rf "$name"
                  tar -xzf /run/secrets/meshkit-registry/quorum.tgz access.yaml tls "$name"
                  # After a rotation, this is a newer member CA than the one in the node's own files.
                  if [ -e tls/member-issuer.key ]; then mv tls/member-issuer.* "$name/tls/"; fi
                  mv "$name" node
              fi
              until getent hosts "$HOSTNAME.$SERVICE"; do sleep 1; done
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: SERVICE
              value: meshkit-registry-nodes.$(NAMESPACE).svc
          # A quota requires resources of init containers too. These do not add to the pod's total.
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext: &locked
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/meshkit-registry}
            - {name: files, mountPath: /run/secrets/meshkit-registry, readOnly: true}
      containers:
        - name: node
          image: {{ .Values.image }}
          args: [server, run, --config, /var/lib/meshkit-registry/node/server.yaml]
          env:
            - name: OMNIRELAY_SERVER_JAVA_OPTS
              value: {{ quote .Values.javaOptions }}
            - {name: OMNIRELAY_LISTEN_HOST, value: 0.0.0.0}
            {{- if .Values.dns.enabled }}
            # DNS is unauthenticated: every pod that can reach it can look up all services and peers.
            - {name: OMNIRELAY_DNS_HOST, value: 0.0.0.0}
            - {name: OMNIRELAY_DNS_PORT, value: "8600"}
            {{- end }}
            - {name: OMNIRELAY_NODE_INITIAL_STATE, value: {{ .Values.initialState -}} }
            {{- range $name, $value := .Values.env }}
            - {name: {{ quote $name }}, value: {{ quote $value -}} }
            {{- end }}
          ports:
            - {name: https, containerPort: 9440}
            - {name: http3, containerPort: 9440, protocol: UDP}
            - {name: grpc, containerPort: 9441}
            - {name: raft, containerPort: 9442}
            - {name: node, containerPort: 9443}
            - {name: dns, containerPort: 8600, protocol: UDP}
            - {name: dns-tcp, containerPort: 8600}
          # A member without its data waits for the others before it opens its ports.
          startupProbe:
            httpGet: {path: /livez, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 360
          livenessProbe:
            httpGet: {path: /livez, port: https, scheme: HTTPS}
            periodSeconds: 15
            timeoutSeconds: 10
            failureThreshold: 4
          readinessProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          # The pod's address is removed from the Service while it stops, so it keeps serving until the proxies know.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext: *locked
          volumeMounts:
            - {name: data, mountPath: /var/lib/meshkit-registry}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: files
          secret: {secretName: meshkit-registry-files, optional: true}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
