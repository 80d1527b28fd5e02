# A store that matters: three nodes in different zones, with TLS. Put your own values into a second file; what they
# usually are is marked here. It needs the Prometheus Operator, unless serviceMonitor and prometheusRule are turned off.
#   helm install varve helm/varve -f helm/varve/values-production.yaml -f my-values.yaml --wait
# Yours: image.registry, and image.digest of the image that you have tested.
replicaCount: 3

security:
  tokens:
    # Yours: a token for each application, and its keys. The chart generates it, into the Secret varve-token-app.
    app:
      roles: [writer]
      prefixes: [app/]

tls:
  # Yours, in place of the generated certificate: tls.existingSecret, or tls.certManager.
  enabled: true

persistence:
  # Yours: a storageClass with allowVolumeExpansion, on disks whose syncs take milliseconds.
  size: 100Gi

topologySpreadConstraints:
  # A preference, because nodes without a zone would otherwise get no pod.
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
  # Two pods share a host only if every host that they may use has one.
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
    nodeTaintsPolicy: Honor

disk:
  reserve: 4GB

resources:
  requests:
    cpu: "2"
    memory: 4Gi
  limits:
    # As much as is requested: the service sizes its heap by it, and is never the first to be evicted for memory.
    memory: 4Gi

# Yours: backup.url, and backup.existingSecret or serviceAccount.annotations. Without them no copy leaves the volumes.
checkpoints:
  interval: 6h
  keep: 8

metrics:
  serviceMonitor:
    enabled: true
    # Yours: what your Prometheus selects by.
    labels:
      release: kube-prometheus-stack
  prometheusRule:
    enabled: true
    labels:
      release: kube-prometheus-stack
  dashboard:
    enabled: true

networkPolicy:
  enabled: true
  # Yours: who may use the store.
  clients:
    - podSelector:
        matchLabels:
          varve-client: "true"

logFormat: json
