server.address: 0.0.0.0
server.ssl.bundle: api
spring.ssl.bundle.pem:
  api:
    reload-on-update: true
    keystore.certificate: file:/etc/varve-tls/api.crt
    keystore.private-key: file:/etc/varve-tls/api.key
  nodes:
    reload-on-update: true
    keystore.certificate: file:/etc/varve-tls/nodes.crt
    keystore.private-key: file:/etc/varve-tls/nodes.key
    truststore.certificate: file:/etc/varve-tls/nodes-ca.crt
varve.cluster:
  enabled: true
  members: n1=10.0.0.1:9600,n2=10.0.0.2:9600,n3=10.0.0.3:9600
  ssl-bundle: nodes
varve.backup.url: file:/mnt/varve-backup
varve.security:
  mode: token
  tokens:
    admin: {sha256: ADMIN_HASH, roles: [admin, writer]}
    pay: {sha256: PAY_HASH, roles: [writer], prefixes: [pay/]}
    web: {sha256: WEB_HASH, roles: [writer], prefixes: [web/]}
    data: {sha256: DATA_HASH, roles: [writer], prefixes: [data/]}
