# Values for production: three nodes in different zones, with TLS. Put your own values into a second file. The comments that
# begin with "Yours" mark the values that you usually need to set. These values need the Prometheus Operator, unless you turn
# off serviceMonitor and prometheusRule.
#   helm install varve helm/varve -f helm/varve/values-production.yaml -f my-values.yaml --wait
# Yours: image.registry, and image.digest of the image that you have tested.
replicaCount: 3

security:
  tokens:
    # Yours: a token for each application, with its key prefixes. The chart generates this token in the Secret varve-token-app.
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
  # Only a preference, because a strict constraint would exclude Kubernetes nodes that have no zone label.
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
  # Two pods share a host only if every eligible host already has a pod of this release.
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
    # The server derives its heap size from this limit. It equals the request, so that the pod is not among the first
    # to be evicted when memory is short.
    memory: 4Gi

# Yours: backup.url, and backup.existingSecret or serviceAccount.annotations. Without these values, there is no backup.
checkpoints:
  interval: 6h
  keep: 8

metrics:
  serviceMonitor:
    enabled: true
    # Yours: the labels by which your Prometheus selects ServiceMonitors and rules.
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
  # Yours: the pods that may connect to the API.
  clients:
    - podSelector:
        matchLabels:
          varve-client: "true"

logFormat: json
