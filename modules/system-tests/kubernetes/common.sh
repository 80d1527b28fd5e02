# shellcheck shell=bash disable=SC2034 # The scripts that source this file use the variables.
# The paths, the environment and the functions that cluster, node and store share.

repository=$(readlink -f "${here:?}/../../..")
work=$repository/target/kubernetes
logs=$work/logs
# Exists as long as the cluster does.
state=$work/state

# Also in the files of config/, and in BackupBucket.
node_ip=10.250.0.1
store_ips=(10.251.0.1{1,2,3})
controllers=(cpu cpuacct cpuset memory devices freezer blkio pids systemd)

export PATH=$work/kubernetes/bin:$work/coredns/bin:$work/seaweedfs/bin:$work/debian/usr/bin:$work/debian/usr/sbin:$PATH
export KUBECONFIG=$state/kubeconfig.yaml KUBECACHEDIR=$state/kubectl DOCKER_HOST=unix://$state/docker.sock
export HELM_CACHE_HOME=$state/helm HELM_CONFIG_HOME=$state/helm HELM_DATA_HOME=$state/helm

new_certificate() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 "$@"
}

# Repeats a command until it succeeds, for at most five minutes.
await() {
  local deadline=$((SECONDS + 300))
  until "$@" >/dev/null 2>&1; do
    if ((SECONDS > deadline)); then
      echo "Did not succeed in five minutes: $*" >&2
      return 1
    fi
    sleep 0.5
  done
}
