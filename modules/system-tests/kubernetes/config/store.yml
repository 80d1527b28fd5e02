# The settings of the three Varve nodes that are the store of Kubernetes.
spring:
  profiles:
    active: etcd
  ssl.bundle.pem:
    server:
      keystore: {certificate: file:store.crt, private-key: file:store.key}
      truststore: {certificate: file:store-clients-ca.crt}
    nodes:
      keystore: {certificate: file:store.crt, private-key: file:store.key}
      truststore: {certificate: file:store-ca.crt}
server:
  ssl: {bundle: server, client-auth: need}
varve:
  cluster:
    enabled: true
    members: n11=10.251.0.11:9600,n12=10.251.0.12:9600,n13=10.251.0.13:9600
    ssl-bundle: nodes
  security:
    mode: token
    forwarders:
      nodes: CN=store-nodes
    tokens:
      kube-apiserver:
        certificate-subject: CN=kube-apiserver
        roles: [writer, metrics]
        prefixes: [etcd/]
      admin:
        certificate-subject: CN=admin,O=system:masters
        roles: [admin, reader, metrics]
