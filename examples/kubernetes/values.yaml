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

# The Service through which pods reach their agent.
service:
  # A fixed address, to which the cluster's DNS server can forward.
  clusterIP: ""
  annotations: {}

# What a Consul API request without a token may do: none, read or write.
consulApiAnonymous: none

# Further settings for all nodes, as TOML.
config: ""

# Schema files for all nodes, by file name. A change is applied without a restart.
schema: {}

signers:
  # At least 2. With 0, the agents join the existing cluster of agents.tokenSecret.
  replicas: 3
  storage: 10Gi
  storageClassName: ""
  # By default, the signers prefer different Kubernetes nodes.
  topologySpreadConstraints: []

  # The options of `verdigris init --restore`. They apply only when the first signer creates the cluster.
  restore:
    # s3://BUCKET/KEY, or a file in one of the extraVolumes.
    backup: ""
    # A file in one of the extraVolumes. By default, the cluster gets a new CA.
    caKey: ""
    # keep or remove
    unverifiedUsers: ""

  # The agents have the remaining values too.

  # Your own Secret, whose key `token` is a join token. By default, the first signer creates one.
  tokenSecret: ""
  # Settings as TOML, which override those for all nodes.
  config: ""
  # An existing service account. By default, the signers get their own if they create a Secret.
  serviceAccountName: ""
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  affinity: {}
  tolerations: []
  priorityClassName: ""
  env: []
  envFrom: []
  extraVolumes: []
  extraVolumeMounts: []
  # A node divides limits.memory among its heap, the catalog and SQLite. See docs/operations/limits.md.
  resources:
    requests: { cpu: 250m, memory: 512Mi }
    limits: { memory: 1Gi }

agents:
  # Each release keeps its files in a subdirectory.
  hostPath: /var/lib/verdigris-agents
  # With signers.replicas=0, the existing cluster's signers as HOST:PORT. By default, those in the token.
  externalSigners: []

  tokenSecret: ""
  config: ""
  serviceAccountName: ""
  podAnnotations: {}
  podLabels: {}
  nodeSelector:
    kubernetes.io/os: linux
  affinity: {}
  tolerations:
    - operator: Exists
  priorityClassName: ""
  env: []
  envFrom: []
  extraVolumes: []
  extraVolumeMounts: []
  resources:
    requests: { cpu: 100m, memory: 512Mi }
    limits: { memory: 1Gi }
