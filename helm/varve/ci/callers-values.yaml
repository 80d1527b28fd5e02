# A cluster whose callers have client certificates, and limits of their own.
replicaCount: 3
security:
  tokens:
    billing:
      certificateSubject: CN=billing,O=Example
      roles: [writer, operator]
perCaller:
  requestsPerSecond: 1000
  bytesPerSecond: 10MB
  transactions: 100
  watchers: 50
tls:
  enabled: true
  clients:
    caLocation: /etc/varve-clients/ca.crt
    nodeSubject: CN=varve-nodes
  certManager:
    enabled: true
    issuerRef:
      name: varve-nodes
extraVolumes:
  - name: clients
    configMap:
      name: varve-client-authorities
extraVolumeMounts:
  - name: clients
    mountPath: /etc/varve-clients
