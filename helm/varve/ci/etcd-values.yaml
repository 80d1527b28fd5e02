# A cluster for clients of etcd, behind a network policy.
replicaCount: 3
etcd:
  enabled: true
  port: 12379
  nodePort: 32379
service:
  type: NodePort
tls:
  enabled: true
networkPolicy:
  enabled: true
