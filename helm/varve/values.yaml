# The comments that begin with "--" are the table of values in README.md; a test holds the two together.

# -- Replaces the name of the chart in the names of objects. Fixed at the installation.
nameOverride: ""
# -- Replaces the whole name of objects; at most 40 characters count. Fixed at the installation.
fullnameOverride: ""
# -- Labels of every object and of the pods.
commonLabels: {}
# -- Annotations of every object.
commonAnnotations: {}
# -- Domain of the cluster, for the names in a certificate.
clusterDomain: cluster.local

# -- Pods: 1 for a single store, 3 or 5 for a cluster that keeps working without one or two of them. See "Scale".
replicaCount: 1
# -- `RollingUpdate`: an update replaces the pods one after the other. `OnDelete`: it replaces each pod when you delete it.
# See "Upgrade with a pod down".
updateStrategy: RollingUpdate

image:
  # -- Registry before the repository, such as `registry.example.com`; none for what the nodes are set to.
  registry: ""
  # -- Repository of the image.
  repository: varve
  # -- Tag of the image; the `appVersion` of the chart if it is empty.
  tag: ""
  # -- Digest such as `sha256:…`; it wins over the tag.
  digest: ""
  # -- When the image is pulled.
  pullPolicy: IfNotPresent
# -- Secrets for the registry, such as `[{name: registry}]`.
imagePullSecrets: []

security:
  # -- `token`: every request except health needs a known token. `jwt`: it needs a token signed by an OAuth 2 server.
  # `none`: no authentication; every client that reaches the Service can read and write everything.
  mode: token
  # -- In mode `none`: confirm that anonymous access is intended. Otherwise the service refuses to start.
  allowAnonymous: false
  # -- In mode `token`: Secret whose keys are settings, `varve.security.tokens.<name>.sha256` with the hashes, and `.roles`
  # of those that are not in `tokens`. If it is empty, the chart generates tokens: see "Tokens".
  existingSecret: ""
  # -- In mode `token`: by the name of a token its `roles`, some of `reader`, `writer`, `operator`, `admin` and `metrics`, and if it is
  # limited `prefixes`, `writePrefixes` and `expiresAt`. Its hash is here as `sha256`, a list of them during a rotation, or in the Secret; otherwise it is generated.
  # With `certificateSubject`, a client certificate identifies the caller too, and the hash may be left out.
  tokens: {}
  # In mode jwt. What is empty is left to the service's own default.
  jwt:
    # -- The issuer, to the letter as tokens name it. It tells where its keys are, unless one of the next two does.
    issuerUri: ""
    # -- Where the keys of the issuer are.
    jwkSetUri: ""
    # -- File with the one key of the issuer, as PEM, such as `/etc/varve-issuer/key.pem`; mount it by `extraVolumes`.
    publicKeyLocation: ""
    # -- Names of this service; a token must be meant for one of them.
    audiences: []
    # -- Algorithms of signatures that are accepted.
    algorithms: []
    # -- Claim that tells who the caller is.
    principalClaim: ""
    # -- Claim with the roles; dots lead into nested ones.
    rolesClaim: ""
    # -- What the roles of this service begin with in that claim.
    rolesPrefix: ""
    # -- Claim with the prefixes that a reader or writer is limited to.
    prefixesClaim: ""
    # -- Claim with the prefixes of keys that a writer may write, where they are fewer.
    writePrefixesClaim: ""
    # -- Whether a token without that claim of prefixes opens no keys. Off: it opens all of them.
    prefixesRequired: true
    # -- By how much the clock of the issuer may differ.
    clockSkew: ""
  # -- In mode `jwt`: further issuers by name, each with the values of `security.jwt`. All issuers then need an `issuerUri`.
  issuers: {}
  testTokenSecret:
    # -- Secret with a token for `helm test`, unless the mode is `none`; empty for the generated admin token. It needs
    # the role `writer`, for keys that begin with `varve-smoke-test/`.
    name: ""
    # -- Key of the token in it.
    key: token

tls:
  # -- HTTPS on the port of the API. The nodes always use TLS between them; the port of metrics and probes stays plain HTTP.
  enabled: false
  # -- Secret of type `kubernetes.io/tls` for the nodes and the API; generated if neither this nor `certManager` is set.
  # See "Certificates".
  existingSecret: ""
  ca:
    # -- Secret with the certificate authority, for the nodes and the pod of `helm test`; the one of TLS if it is empty.
    existingSecret: ""
    # -- Key of the certificate authority in it.
    key: ca.crt
  clients:
    # -- PEM file with the authorities of client certificates, and in a cluster that of the nodes; mount it by `extraVolumes`.
    # With it the API asks clients for a certificate, but does not require one.
    caLocation: ""
    # -- In a cluster whose callers have certificates: the subject of the nodes' certificate, such as `CN=varve-nodes`.
    # cert-manager is asked for this subject.
    nodeSubject: ""
  certManager:
    # -- Let cert-manager make the Secret.
    enabled: false
    issuerRef:
      # -- Name of the issuer.
      name: ""
      # -- `Issuer` or `ClusterIssuer`.
      kind: ClusterIssuer
      # -- API group of the issuer.
      group: cert-manager.io
    # -- Names in the certificate beside those of the Services.
    dnsNames: []
    # -- How long a certificate is valid.
    duration: 2160h
    # -- How long before its end it is renewed.
    renewBefore: 720h

durability:
  # -- `wal-on`: a commit is in the log before it is acknowledged. `wal-off`: a crash loses what is not flushed.
  profile: wal-on
  # -- With `wal-on`: `commit` waits for stable storage, `interval` does not.
  sync: commit
  # -- With sync `interval`: how often the log is synced. Empty, here and below: the service's own default.
  syncInterval: ""
flush:
  # -- Time between two flushes, such as `60s`.
  interval: ""
  # -- Unflushed bytes of heap at which a flush begins, such as `64MB`. The default follows the memory limit.
  maxBytes: ""
  # -- With `wal-on`: the timer leaves less than this unflushed.
  minBytes: ""
prune:
  # -- Time between two prunes.
  interval: ""
  # -- How long a version stays after it was superseded. Empty keeps the store's value, at first 7 days.
  keepAge: ""
  # -- Newest versions of a key that stay at any age. 0 keeps the store's value, at first 10.
  keepVersions: 0
  # -- Bound on history, such as `50GB`. Empty keeps the store's value, at first 10 GB or a quarter of the volume or quota.
  maxHistoryBytes: ""
  # -- Retention by prefix, such as `[{prefix: config/, keepAge: 365d}]`. `null` keeps the store's rules, and `[]` removes them.
  rules: null
disk:
  # -- What must stay free on the volume, but never more than an eighth of it; below it writes get 507.
  reserve: ""
  # -- How large the store may become before writes get 507. Without persistence the default is a third of `sizeLimit`.
  maxStoreBytes: ""
perCaller:
  # -- Requests per second of each caller on each pod; 0 for no limit.
  requestsPerSecond: 0
  # -- Bytes per second of each caller on each pod, such as `10MB`; empty for no limit.
  bytesPerSecond: ""
  # -- Open transactions of each caller; 0 for no limit.
  transactions: 0
  # -- Watchers of each caller on each pod; 0 for the service's own default.
  watchers: 0
# -- Mirrors of ranges of other stores, by name. Each has `url` and `prefix`, and optionally `into`, `overwrite: true`, and
# `tokenSecret`, a Secret whose key `token` holds a token for the source.
mirrors: {}
evm:
  # -- Runs Ethereum contracts on the store, with JSON-RPC at `/v1/evm/<chain>`. See "Contracts".
  enabled: false
  # -- Name of the chain. Its keys begin with `evm/<chain>/`.
  chain: main
  # -- The chain id that transactions are signed for.
  chainId: 1337
  # -- Rules of the machine: `shanghai`, `cancun`, `prague` or `osaka`.
  fork: osaka
  # -- Makes a development chain: it funds accounts whose keys are public, and every writer can rewind it.
  dev: false
  # -- Keeps a Merkle-Patricia trie, for state roots and `eth_getProof`.
  stateRoot: false
  # -- Wei of each account in the first block, by address. Put both in quotes, or YAML reads them as numbers.
  balances: {}
  block:
    # -- Time between two blocks, such as `1s`; empty for one block for each transaction.
    interval: ""
    # -- Gas limit of a block; 0 for the service's own default.
    gasLimit: 0
etcd:
  # -- Serves etcd's v3 gRPC API, with the TLS, the tokens and the clients of the API. See "etcd clients".
  enabled: false
  # -- Its port in the Service. The pods listen on 2379.
  port: 2379
  # -- Its port on the nodes for `NodePort` and `LoadBalancer`; 0 lets the cluster choose.
  nodePort: 0
  # -- URL that the member list gives to clients, such as that of a load balancer; empty for the name of each pod.
  advertiseUrl: ""
# -- Any settings of the service, as in `application.yml`; they win over those above. No secrets: they are an
# annotation of the pod.
config: {}
# -- `text`, or `json` for logs in the Elastic Common Schema.
logFormat: text
# -- Options of the JVM. The heap follows the memory limit by itself.
javaOptions: ""
tracing:
  # -- URL with path that takes traces as OTLP over HTTP, such as `http://collector.tracing:4318/v1/traces`; empty
  # for none.
  endpoint: ""
  # -- Part of the requests that is traced, 0 to 1; empty for the service's own default.
  sampling: ""

scrub:
  # -- Least time between two passes that verify all files; `0s` for none, empty for the service's own default.
  interval: ""
  # -- What the scrub reads in a second, such as `32MB`; empty for the service's own default.
  rate: ""

backup:
  # -- Where the store is backed up continuously: `s3://bucket/path`, or `file:/path` on one of `extraVolumes`; empty for no backup.
  # See "Backups".
  url: ""
  # -- URL of an S3 server other than Amazon's, such as `https://s3.example.com`. Also used by `restore`.
  endpoint: ""
  # -- Region of the bucket. Also used by `restore`.
  region: ""
  # -- Secret with the keys `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`; empty for the identity of the ServiceAccount. Also used by
  # `restore`.
  existingSecret: ""
  # -- Time between two uploaded checkpoints, such as `6h`. Empty, here and below: the service's own default.
  interval: ""
  # -- Longest time between two uploads of the commit log, such as `10s`.
  logInterval: ""
  # -- How far back a restore can go, such as `7d`.
  keepAge: ""
  # -- How much of the commit log each pod keeps while the bucket is unreachable, such as `2GB`.
  maxLogBytes: ""
restore:
  # -- Backup from which a new release starts, such as `s3://bucket/path/STORE_ID`. It never replaces a store. See "Start from a backup".
  from: ""
  # -- Time in RFC 3339 or revision to restore; empty for the newest that the backup has.
  to: ""
  # -- Seconds that the startup probe waits longer while `restore.from` is set.
  timeoutSeconds: 86400

checkpoints:
  # -- The service makes a checkpoint so often by itself, such as `6h`; empty for never.
  interval: ""
  # -- Scheduled checkpoints that stay; 0 for the service's own default.
  keep: 0
  # -- Whether each is verified once it is made.
  verify: true
  volume:
    # -- Keep checkpoints on a volume of their own. Files are copied then, not linked. Off: in the volume of the data.
    enabled: false
    # -- Claim to use instead of a new one.
    existingClaim: ""
    # -- Storage class of the new claim; empty for the default of the cluster, `-` for none.
    storageClass: ""
    # -- Access modes of the new claim.
    accessModes:
      - ReadWriteOnce
    # -- Size of the new claim.
    size: 20Gi
    # -- Annotations of the new claim. It stays when the release is deleted.
    annotations: {}

persistence:
  # -- Off: data lives in an `emptyDir` and goes with the pod.
  enabled: true
  # -- Claim to use instead of a new one.
  existingClaim: ""
  # -- Storage class; empty for the default of the cluster, `-` for none.
  storageClass: ""
  # -- Access modes. `ReadWriteOncePod` also keeps pods of others on the same node away.
  accessModes:
    - ReadWriteOnce
  # -- Size. A StatefulSet cannot change it later: see "Grow a volume".
  size: 10Gi
  # -- Annotations of the claim; as fixed as the size.
  annotations: {}
  # -- Selector of the volume; as fixed as the size.
  selector: {}
  retentionPolicy:
    # -- What happens to the claim when the StatefulSet is deleted: `Retain` or `Delete`.
    whenDeleted: Retain
    # -- What happens to it when the StatefulSet is scaled down. Only `Retain` is accepted.
    whenScaled: Retain
  emptyDir:
    # -- Bound of the `emptyDir`; a pod that exceeds it is evicted, so writes get 507 well before.
    sizeLimit: 2Gi
    # -- `Memory` for a RAM disk, which counts against the memory limit.
    medium: ""

service:
  # -- `ClusterIP`, `NodePort` or `LoadBalancer`.
  type: ClusterIP
  # -- Port of the API.
  port: 8080
  # -- Port on the nodes for `NodePort` and `LoadBalancer`; 0 lets the cluster choose.
  nodePort: 0
  # -- Annotations of the Service.
  annotations: {}
  # -- Class of the load balancer.
  loadBalancerClass: ""
  # -- Addresses that may reach the load balancer.
  loadBalancerSourceRanges: []
  # -- `Local` keeps the addresses of clients; empty for the default.
  externalTrafficPolicy: ""

ingress:
  # -- An Ingress for the API. With `tls.enabled` tell the controller that the backend speaks HTTPS.
  enabled: false
  # -- Class of the Ingress.
  className: ""
  # -- Annotations of the Ingress.
  annotations: {}
  # -- Hosts, each with `host` and `paths` of `path` and `pathType`.
  hosts: []
  # -- Certificates of the Ingress, as in its `spec.tls`.
  tls: []

metrics:
  # -- The Service of the port of metrics. The port itself is always there.
  enabled: true
  service:
    # -- Annotations of the Service of metrics.
    annotations: {}
  serviceMonitor:
    # -- A ServiceMonitor for the Prometheus Operator.
    enabled: false
    # -- Namespace of the ServiceMonitor; that of the release if it is empty. The Secret of the token must be there too.
    namespace: ""
    # -- Labels that the Prometheus selects by.
    labels: {}
    # -- Time between two scrapes.
    interval: 15s
    # -- How long a scrape may take.
    scrapeTimeout: 10s
    tokenSecret:
      # -- Secret with a token of the role `metrics`; empty for a generated one.
      name: ""
      # -- Key of the token in it.
      key: token
    # -- Relabelings after those of the chart.
    relabelings: []
    # -- Relabelings of metrics.
    metricRelabelings: []
  prometheusRule:
    # -- The alert rules. They cover all releases that a Prometheus scrapes, so enable them in one release.
    enabled: false
    # -- Namespace of the rules; that of the release if it is empty.
    namespace: ""
    # -- Labels that the Prometheus selects by.
    labels: {}
    # -- Address of the runbooks, up to the `#`, such as `https://git.example.com/varve/blob/main/docs/monitoring/runbooks.md`.
    runbookUrl: ""
  dashboard:
    # -- A ConfigMap with the dashboard, for the sidecar of Grafana. As with the rules, one is enough.
    enabled: false
    # -- Namespace of the ConfigMap; that of the release if it is empty.
    namespace: ""
    # -- Labels that the sidecar selects by.
    labels:
      grafana_dashboard: "1"
    # -- Annotations, such as the folder in Grafana.
    annotations: {}

networkPolicy:
  # -- Allow only what is named here. Needs a network plugin that enforces policies.
  enabled: false
  # -- Who may reach the API and the etcd port; pods of the release always may. The default is every pod of the namespace.
  clients:
    - podSelector: {}
  # -- Who may reach the port of metrics.
  monitoring:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
  # -- Where DNS is; everywhere if it is empty.
  dns:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kube-system
  # -- Where the collector of traces is; everywhere, on the port of `tracing.endpoint`, if it is empty.
  tracing: []
  # -- Where the sources of `mirrors` are; everywhere, on the ports of their URLs, if it is empty.
  sources: []
  # -- Where the S3 server is, and without `backup.existingSecret` the token service; everywhere, on their ports, if it is empty.
  backup: []
  # -- In mode `jwt`: where the OAuth 2 server is; everywhere, on the port of its URI, if it is empty.
  issuer: []
  # -- More rules for what comes in.
  extraIngress: []
  # -- More rules for what goes out.
  extraEgress: []

podDisruptionBudget:
  # -- Allow drains to evict one pod at a time: never a second node of a cluster, and always a single store.
  enabled: true

serviceAccount:
  # -- A ServiceAccount for the pods. Varve never talks to the API of Kubernetes and gets no token for it.
  create: true
  # -- Its name; made from that of the release if it is empty, `default` if none is created.
  name: ""
  # -- Its annotations, such as `eks.amazonaws.com/role-arn` for the bucket of `backup`.
  annotations: {}

# -- Resources. The service sizes its heap and caches by the memory limit; 256Mi is the smallest that works, and 384Mi in a cluster.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1536Mi

# -- Security of the pod.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
# -- Security of every container of the chart.
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  capabilities:
    drop:
      - ALL
  seccompProfile:
    type: RuntimeDefault

# -- Times of the startup probe. Nothing listens before the log is replayed: ten minutes for that.
startupProbe:
  periodSeconds: 1
  timeoutSeconds: 3
  failureThreshold: 600
  terminationGracePeriodSeconds: 15
# -- Times of the liveness probe. It says nothing about the store: a restart frees no disk space. Its own grace
# period keeps a hung container from using that of the pod.
livenessProbe:
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
  terminationGracePeriodSeconds: 15
# -- Times of the readiness probe.
readinessProbe:
  periodSeconds: 1
  timeoutSeconds: 3
  failureThreshold: 15

shutdown:
  # -- Seconds that a stopping node keeps working at most, until the others have a majority without it.
  stopTimeoutSeconds: 900
  # -- Seconds for each of three phases: running requests, jobs, the last flush.
  phaseTimeoutSeconds: 20
  # -- Seconds that the pod still serves after it is taken out of the Services, before it is told to stop.
  preStopSleepSeconds: 5
# -- Seconds for the stop itself; above three phases and the sleep before them. The grace period of the pod is this
# plus `shutdown.stopTimeoutSeconds`.
terminationGracePeriodSeconds: 75

# -- Size of the `emptyDir` at /tmp.
tmpSizeLimit: 64Mi
# -- Run `sleep` instead of the service, to look at a volume. See "Inspect a pod that does not start".
diagnosticMode: false

# -- Nodes to run on.
nodeSelector: {}
# -- Taints to tolerate.
tolerations: []
# -- Affinity of the pod.
affinity: {}
# -- Spread of the pods; by default over hosts. A constraint without `labelSelector` selects the pods of the release.
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
# -- Priority of the pod.
priorityClassName: ""
# -- Annotations of the pod.
podAnnotations: {}
# -- Labels of the pod.
podLabels: {}
# -- Environment variables, as in a container.
extraEnv: []
# -- ConfigMaps and Secrets as environment variables, as in a container.
extraEnvFrom: []
# -- More volumes of the pod.
extraVolumes: []
# -- More mounts of the container.
extraVolumeMounts: []
# -- More containers of the pod.
extraContainers: []
# -- Containers that run first.
initContainers: []
# -- More objects, as maps or as text; both may be templates.
extraDeploy: []

tests:
  # -- The pod of `helm test`.
  enabled: true
  # -- Resources of that pod, and of the one that checks a rollback.
  resources:
    requests:
      cpu: 10m
      memory: 32Mi
    limits:
      memory: 64Mi
