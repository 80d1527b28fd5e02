#!/usr/bin/env bash
# Compares get-and-put transactions over HTTP with clusters of three nodes: Varve, and etcd where it is
# installed; beside them one Varve that is alone.
#
#   ./mvnw -Pbench -DskipTests package
#   modules/benchmarks/scripts/cluster.sh [file.csv]
#
# All nodes run on this machine, on loopback, with an fsync on most of them before each response, and
# with new data in a temporary directory. The leader of each cluster is asked. Rounds go in turn; while
# one cluster is measured the others are stopped (SIGSTOP). Stopped clusters have no leader when they go
# on, so each is given ten seconds to find one.
#
# Environment: ROUNDS (3), SECONDS_EACH (10), WARMUP (5), CONNECTIONS (1,32,128), KEYS (100000),
# CLUSTERS_MEASURED (varve3 etcd3 varve), and those of servers.sh.
set -euo pipefail

rounds=${ROUNDS:-3}
seconds=${SECONDS_EACH:-10}
warmup=${WARMUP:-5}
connections=${CONNECTIONS:-1,32,128}
keys=${KEYS:-100000}
read -r -a clusters <<< "${CLUSTERS_MEASURED:-varve3 etcd3 varve}"
# shellcheck source=modules/benchmarks/scripts/servers.sh
source "$(dirname "$0")/servers.sh"
csv=${1:-$work/results.csv}

start_varve_cluster() {
  local i members= raft=() http=()
  for i in 1 2 3; do
    raft[i]=$(free_port)
    http[i]=$(free_port)
    members+=${members:+,}n$i=127.0.0.1:${raft[i]}/${http[i]}
  done
  for i in 1 2 3; do
    PORT=${http[i]} start_varve "varve3-$i" "$jar" --varve.cluster.enabled=true \
      --varve.cluster.node-id="n$i" --varve.cluster.members="$members"
  done
  await "${pids[varve3-1]}" "$work/varve3-1.log" grep -q "The bootstrap of the cluster is complete" "$work/varve3-1.log"
}

start_etcd_cluster() {
  local i cluster= peer=() client=()
  for i in 1 2 3; do
    peer[i]=http://127.0.0.1:$(free_port)
    client[i]=http://127.0.0.1:$(free_port)
    cluster+=${cluster:+,}e$i=${peer[i]}
  done
  for i in 1 2 3; do
    "$etcd" --name "e$i" --data-dir "$work/e$i" --log-level error \
      --listen-client-urls "${client[i]}" --advertise-client-urls "${client[i]}" \
      --listen-peer-urls "${peer[i]}" --initial-advertise-peer-urls "${peer[i]}" \
      --initial-cluster "$cluster" > "$work/e$i.log" 2>&1 &
    pids[etcd3-$i]=$!
    urls[etcd3-$i]=${client[i]}
  done
}

# Prints the node of a cluster that leads, as this file names it.
leader() {
  local i
  for i in 1 2 3; do
    if [[ $1 == varve3 ]]; then
      curl -s "${urls[varve3-$i]}/v1/cluster" | grep -q "\"node\":\"n$i\".*\"leader\":\"n$i\"" \
        && echo "varve3-$i" && return
    else
      curl -s "${urls[etcd3-$i]}/v3/maintenance/status" -X POST -d '{}' \
        | grep -q '"member_id":"\([0-9]*\)".*"leader":"\1"' && echo "etcd3-$i" && return
    fi
  done
  return 1
}

# Lets the nodes of one cluster run, and the others stand still.
let_cluster_run() {
  local node
  for node in "${!pids[@]}"; do
    if [[ ${node%-*} == "$1" ]]; then kill -CONT "${pids[$node]}"; else kill -STOP "${pids[$node]}"; fi
  done
}

measure() {
  local cluster=$1 node=$1 kind=${1%3}
  shift
  let_cluster_run "$cluster"
  if [[ $cluster == *3 ]]; then
    sleep 10
    until node=$(leader "$cluster"); do sleep 0.5; done
  fi
  "$java" -XX:+UseSerialGC -jar "$target/benchmarks.jar" http \
    --url "${urls[$node]}" --target "$kind" --name "$cluster" --server-pid "${pids[$node]}" \
    --workload get-put --connections "$connections" --keys "$keys" --csv "$csv" "$@"
  echo
}

main() {
  local cluster round
  find_jar
  [[ ! -s $csv ]] || fail "$csv exists; name a new file"
  for cluster in "${clusters[@]}"; do
    case $cluster in
      varve3) start_varve_cluster ;;
      varve) start_varve varve "$jar" ;;
      etcd3) start_etcd_cluster ;;
      *) fail "CLUSTERS_MEASURED names $cluster, which is none of varve3, etcd3, varve" ;;
    esac
  done
  for ((round = 1; round <= rounds; round++)); do
    for cluster in "${clusters[@]}"; do
      echo "Round $round of $rounds"
      if ((round == 1)); then
        measure "$cluster" --seconds "$seconds" --warmup "$((warmup * 2))"
      else
        measure "$cluster" --seconds "$seconds" --warmup "$warmup" --skip-load
      fi
    done
  done
  cat "$csv"
}

main
