# The manual is docs/deploy/kubernetes.md.

# Required: the image that you built from the Dockerfile, such as registry.example.com/odradek:0.5.0.
image: ""
imagePullPolicy: IfNotPresent
imagePullSecrets: []
clusterDomain: cluster.local

# The number of brokers. Without separate controllers, the first three are also the voters.
replicas: 3
# Stops all pods at once, and keeps their volumes.
stopped: false
# Settings of the nodes, such as log.retention.hours: 72. The defaults here are three replicas of
# each partition, or as many as there are brokers, and min.insync.replicas: 2.
config: {}
# text or json
logFormat: text
# A node uses one core. Kubernetes counts the page cache against the memory limit.
resources:
  requests: { cpu: 500m, memory: 1Gi }
  limits: { memory: 2Gi }
# To change it after the installation, see "Volumes" in the manual. An empty className is the default class.
storage:
  size: 20Gi
  className: ""

controllers:
  # 0 for combined nodes; otherwise 3 or 5. Cannot change between 0 and more after the installation.
  replicas: 0
  resources:
    requests: { cpu: 200m, memory: 512Mi }
    limits: { memory: 1Gi }
  storage:
    size: 5Gi
    className: ""

# How pods are spread: preferred or required.
spread:
  hosts: preferred
  zones: preferred
# The label of Kubernetes nodes that gives broker.rack, such as topology.kubernetes.io/zone. It needs a ClusterRole.
rackLabel: ""

# The longest time for which a deleted pod waits until the cluster can do without it: seven days.
terminationGracePeriodSeconds: 604800

# For all pods.
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
podLabels: {}
podAnnotations: {}
# On OpenShift, set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
# Variables for the nodes, to which config can refer.
env: []
# Of the nodes' account, such as eks.amazonaws.com/role-arn or iam.gke.io/gcp-service-account for tiered storage.
serviceAccount:
  annotations: {}

tieredStorage:
  # s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX
  url: ""
  # A Secret with variables such as AWS_ACCESS_KEY_ID or AZURE_STORAGE_KEY.
  secret: ""

# TLS on all listeners, with one of these two.
tls:
  # A secret with tls.crt, tls.key and ca.crt.
  secretName: ""
  certManager:
    # Such as {name: my-ca, kind: ClusterIssuer}. The issuer must fill in ca.crt.
    issuerRef: {}
    # The names of the external addresses.
    dnsNames: []

# SCRAM logins and ACLs.
auth:
  # A secret with admin-password and node-password.
  secretName: ""
  # For a network that a service mesh encrypts.
  allowWithoutTls: false
  # Allows external access, the console, the schema registry, SQL and Connect without logins.
  allowAnonymous: false

# Access from outside Kubernetes, with a Service for each broker and one to bootstrap.
external:
  # LoadBalancer or NodePort; empty for none.
  type: ""
  # Such as kafka-{ordinal}.example.com. By default the address of the load balancer, or of the pod's host.
  host: ""
  annotations: {}
  sourceRanges: []
  # Keeps Services for so many brokers while replicas is lowered.
  minServices: 0

networkPolicy:
  enabled: true
  # Who may reach the brokers and the HTTP services: by default, the pods of this namespace.
  clients:
    - podSelector: {}
  # Who may read metrics.
  monitoring:
    - namespaceSelector: {}

schemaRegistry:
  enabled: false
console:
  enabled: false
# One more process in each broker's pod. Name the sites of your pages under config, in gateway.allowed.origins.
gateway:
  enabled: false
# Queries run in the brokers' pods: leave room for sql.queries.max times sql.query.memory.bytes.
# Views also need the schema registry. They keep their state on the brokers' volumes.
sql:
  enabled: false

connect:
  replicas: 0
  # Settings of the workers.
  config: {}
  env: []
  volumes: []
  volumeMounts: []
  serviceAccount:
    annotations: {}
    # An existing account, instead of the one that the chart creates.
    name: ""
  resources:
    requests: { cpu: 200m, memory: 256Mi }
    limits: { memory: 1Gi }

# A pod runs odradek apply whenever one of these values changes.
apply:
  # Topics, users, ACLs, quotas, schemas, views and connectors, as a map or as the text of a file.
  resources: {}
  # Such as topics=shop-*. Nothing is deleted without it.
  prune: []
  # Variables to which the resources refer, such as passwords.
  env: []

monitoring:
  # These two need the Prometheus Operator.
  serviceMonitor: false
  rules: false
  labels: {}
  # Added to the endpoint of Connect, such as its basicAuth.
  connectEndpoint: {}
  # A ConfigMap for each dashboard, for Grafana's sidecar.
  dashboards: false
