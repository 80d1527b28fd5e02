# Three nodes that hold the same store, to try a cluster out; see docs/operate/deployment.md.
#
#   ./mvnw -DskipTests package && docker build -t varve .
#   docker compose -f docker/compose-cluster.yml up -d
#
# Every node answers every request: http://localhost:8081, 8082 and 8083. There is no authentication, so the ports are
# published on loopback only.
# The name of the project is part of the names of its volumes, so another name would start an empty cluster.
name: varve-group

x-node: &node
  image: varve
  restart: unless-stopped
  stop_grace_period: 75s
  mem_limit: 1g
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  networks: [cluster]

x-settings: &settings
  VARVE_SECURITY_ALLOWANONYMOUS: "true"
  VARVE_CLUSTER_ENABLED: "true"
  # Only the nodes are on their network.
  VARVE_CLUSTER_ALLOWUNENCRYPTED: "true"
  # The same on all nodes. The first one bootstraps the cluster.
  VARVE_CLUSTER_MEMBERS: n1=n1:9600,n2=n2:9600,n3=n3:9600

services:
  n1:
    <<: *node
    environment:
      <<: *settings
      VARVE_CLUSTER_NODEID: n1
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["n1:/var/lib/varve"]
  n2:
    <<: *node
    environment:
      <<: *settings
      VARVE_CLUSTER_NODEID: n2
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["n2:/var/lib/varve"]
  n3:
    <<: *node
    environment:
      <<: *settings
      VARVE_CLUSTER_NODEID: n3
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["n3:/var/lib/varve"]

networks:
  cluster:

volumes:
  n1:
  n2:
  n3:
