# Every feature at once, and every value with something in it.
nameOverride: varve-kv
commonLabels:
  team: storage
commonAnnotations:
  example.com/owner: storage@example.com
clusterDomain: cluster.example
image:
  registry: registry.example.com/
  repository: store/varve
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  pullPolicy: Always
imagePullSecrets:
  - name: registry
security:
  existingSecret: varve-tokens
  tokens:
    app:
      roles:
        - writer
        - metrics
      prefixes:
        - users/
        - b64:AAE
      writePrefixes:
        - users/
      expiresAt: "2027-01-31T00:00:00Z"
    backup:
      sha256: 0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
      roles:
        - admin
  testTokenSecret:
    name: varve-client
    key: test.token
tls:
  enabled: true
  existingSecret: varve-tls
  ca:
    existingSecret: internal-ca
    key: root.crt
durability:
  sync: interval
  syncInterval: 50ms
flush:
  interval: 30s
  maxBytes: 32MB
  minBytes: 1MB
prune:
  interval: 2m
  keepAge: 15m
  keepVersions: 3
  maxHistoryBytes: 5GB
  rules:
    - {prefix: config/, keepAge: 365d}
    - {prefix: sessions/, keepAge: 1m, keepVersions: 1}
disk:
  reserve: 2GB
  maxStoreBytes: 40GB
mirrors:
  settings:
    url: https://varve-a.example.com
    prefix: settings/
    into: shared/settings/
    overwrite: true
    tokenSecret: varve-a-reader
  rates:
    url: http://varve-b:8080
    prefix: rates/
config:
  varve:
    flush:
      max-commits: 2000000
    limits:
      key-bytes: 2KB
    transaction:
      max-operations: 5000
  varve.log.keep-age: 2h
  logging:
    level:
      io.varve: debug
logFormat: json
javaOptions: -XX:+UseZGC -Dexample="a b"
tracing:
  endpoint: http://collector.tracing:4318/v1/traces
  sampling: 0.25
checkpoints:
  interval: 6h
  keep: 7
  volume:
    enabled: true
    storageClass: "-"
    accessModes:
      - ReadWriteMany
    size: 50Gi
    annotations:
      example.com/backup: "true"
backup:
  url: s3://backups/varve
  endpoint: https://s3.example.com:9000
  region: eu-central-1
  existingSecret: varve-s3
  interval: 12h
  logInterval: 5s
  keepAge: 30d
  maxLogBytes: 2GB
restore:
  from: s3://backups/varve/3f2a9c01d4e5b678
  to: 4294967301
  timeoutSeconds: 7205
persistence:
  storageClass: fast
  accessModes:
    - ReadWriteOncePod
  size: 1.5Ti
  annotations:
    example.com/tier: gold
  selector:
    matchLabels:
      disk: nvme
  retentionPolicy:
    whenDeleted: Delete
service:
  type: LoadBalancer
  port: 443
  nodePort: 30443
  annotations:
    example.com/load-balancer: internal
  loadBalancerClass: example.com/internal
  loadBalancerSourceRanges:
    - 10.0.0.0/8
  externalTrafficPolicy: Local
ingress:
  enabled: true
  hosts:
    - host: "*.varve.example.com"
metrics:
  service:
    annotations:
      example.com/scrape: "true"
  serviceMonitor:
    enabled: true
    namespace: monitoring
    labels:
      release: prometheus
    interval: 30s
    tokenSecret:
      name: varve-client
    relabelings:
      - targetLabel: cluster
        replacement: test
    metricRelabelings:
      - sourceLabels:
          - __name__
        regex: jvm_.*
        action: drop
  prometheusRule:
    enabled: true
    namespace: monitoring
    labels:
      release: prometheus
  dashboard:
    enabled: true
    namespace: monitoring
    annotations:
      grafana_folder: Stores
networkPolicy:
  enabled: true
  clients:
    - namespaceSelector:
        matchLabels:
          team: apps
    - ipBlock:
        cidr: 10.0.0.0/8
  tracing:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: tracing
  backup:
    - ipBlock:
        cidr: 198.51.100.0/24
  extraIngress:
    - from:
        - podSelector:
            matchLabels:
              app: backup
  extraEgress:
    - to:
        - ipBlock:
            cidr: 192.0.2.0/24
serviceAccount:
  name: varve-runner
  annotations:
    example.com/role: store
startupProbe:
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 180
  initialDelaySeconds: 1
shutdown:
  phaseTimeoutSeconds: 40
  preStopSleepSeconds: 10
terminationGracePeriodSeconds: 180
nodeSelector:
  disk: nvme
tolerations:
  - key: dedicated
    operator: Equal
    value: storage
    effect: NoSchedule
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions:
            - key: kubernetes.io/arch
              operator: In
              values:
                - amd64
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        app.kubernetes.io/name: varve-kv
priorityClassName: storage-critical
podAnnotations:
  example.com/injected: "false"
podLabels:
  tier: data
extraEnv:
  - name: VARVE_LIMITS_VALUEBYTES
    value: 4MB
extraEnvFrom:
  - configMapRef:
      name: more-settings
      optional: true
extraVolumes:
  - name: scratch
    emptyDir:
      sizeLimit: 10Mi
extraVolumeMounts:
  - name: scratch
    mountPath: /scratch
extraContainers:
  - name: sidecar
    image: registry.example.com/sidecar:1
    securityContext: &restricted
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      runAsNonRoot: true
      capabilities:
        drop:
          - ALL
      seccompProfile:
        type: RuntimeDefault
    resources:
      limits:
        memory: 32Mi
    volumeMounts:
      - name: scratch
        mountPath: /scratch
initContainers:
  - name: first
    image: registry.example.com/first:1
    command:
      - "true"
    securityContext: *restricted
    resources:
      limits:
        memory: 16Mi
extraDeploy:
  - apiVersion: v1
    kind: ConfigMap
    metadata:
      name: "{{ .Release.Name }}-extra"
      namespace: "{{ .Release.Namespace }}"
    data:
      url: '{{ include "varve.url" . }}'
  - |
    apiVersion: v1
    kind: Secret
    metadata:
      name: {{ include "varve.fullname" . }}-text
      namespace: {{ .Release.Namespace }}
    stringData:
      key: value
