# Three nodes of a cluster that show each other certificates, made by cert-manager.
replicaCount: 3
security:
  existingSecret: varve-tokens
tls:
  enabled: true
  certManager:
    enabled: true
    issuerRef:
      name: varve-nodes
