# The image that you have pushed to your container registry, with a tag or a digest. Required.
image: ""
# For example: [{name: my-credentials}]
imagePullSecrets: []

# The number of hosts that you gave to `omnirelay quorum init`, at least 3. Changing it does not add or remove Raft members.
replicas: 3

# Set this to existing if `omnirelay quorum init` of 0.6.0 or earlier made the secret. Newer files know by themselves that an empty
# volume means lost data.
initialState: new

# With OnDelete, pods keep running after a change until you run deploy/kubernetes/rollout. RollingUpdate can lose the majority,
# unless your cluster has the feature gate MaxUnavailableStatefulSet enabled.
updateStrategy: OnDelete

# Kubernetes does not allow these to change after the installation.
storage:
  size: 20Gi
  # Empty means the default storage class.
  className: ""

# A node also uses memory outside its heap, so change these two together (docs/operations/capacity.md).
javaOptions: -Xms128m -Xmx1g
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

dns:
  # DNS is unauthenticated: every pod that can reach it can look up all services and peers.
  enabled: true

# Server settings as environment variables (docs/reference/configuration.md). Quote numbers and booleans.
# For example: {OMNIRELAY_DNS_UDP_BYTES_MAX: "1400"}
env: {}

nodeSelector: {}
tolerations: []
