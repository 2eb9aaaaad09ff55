# See docs/operations/kubernetes.md.

# The image in your registry, such as registry.example.com/verdigris:TAG. Required.
image: ""
# The architectures that the image has. Pods run only on such Kubernetes nodes.
architectures: [amd64]
imagePullSecrets: []
clusterDomain: cluster.local

# The agents use the host's network, so these ports must be free on every Kubernetes node.
ports:
  gossip: 8787
  api: 8080
  dns: 8600
  consulApi: 8500

# What a Consul API request without a token may do: none, read or write.
consulApiAnonymous: none

# Further settings for all nodes, as TOML.
config: ""

# Schema files for all nodes, by file name. A change is applied without a restart.
schema: {}

signers:
  replicas: 3
  storage: 10Gi
  storageClassName: ""
  # Environment variables, for settings that only the signers get, such as scheduled backups.
  env: []
  resources:
    requests: { cpu: 250m, memory: 512Mi }
    limits: { memory: 1Gi }

agents:
  # Each release keeps its files in a subdirectory.
  hostPath: /var/lib/verdigris-agents
  nodeSelector:
    kubernetes.io/os: linux
  tolerations:
    - operator: Exists
  priorityClassName: ""
  # A node divides limits.memory among its heap, the catalog and SQLite. See docs/operations/limits.md.
  resources:
    requests: { cpu: 100m, memory: 512Mi }
    limits: { memory: 1Gi }
