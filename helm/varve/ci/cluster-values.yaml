# Three nodes of a cluster, and a policy that lets only them reach each other.
replicaCount: 3
security:
  existingSecret: varve-tokens
networkPolicy:
  enabled: true
