# Values for trying Varve on a private Kubernetes cluster: no volume, no authentication, and little memory.
#   helm install varve helm/varve -f helm/varve/values-development.yaml
security:
  mode: none
  allowAnonymous: true

persistence:
  enabled: false
  emptyDir:
    sizeLimit: 1Gi

resources:
  requests:
    cpu: 100m
    memory: 512Mi
  limits:
    memory: 512Mi
