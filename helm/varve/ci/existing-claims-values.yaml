# Volumes that are there already, and nothing that can be left out.
fullnameOverride: store
updateStrategy: OnDelete
security:
  existingSecret: varve-tokens
persistence:
  existingClaim: my-data
checkpoints:
  volume:
    enabled: true
    existingClaim: my-checkpoints
serviceAccount:
  create: false
podDisruptionBudget:
  enabled: false
metrics:
  enabled: false
tests:
  enabled: false
shutdown:
  preStopSleepSeconds: 0
durability:
  profile: wal-off
