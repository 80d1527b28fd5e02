#!/usr/bin/env bash
# Measures how much slower the writes of a cluster are while an empty node gets a copy of the store.
#
#   ./mvnw -Pbench -DskipTests package
#   modules/benchmarks/scripts/catch-up.sh
#
# Three nodes and an idle fourth one run on this machine. The fourth takes the place of the third while
# clients write. Prints the throughput and latency of each period.
#
# Environment: ENTRIES (2000000, of 200 bytes each), CONNECTIONS (32), SECONDS_EACH (10), and those of servers.sh.
set -euo pipefail

entries=${ENTRIES:-2000000}
connections=${CONNECTIONS:-32}
seconds=${SECONDS_EACH:-10}
# shellcheck source=modules/benchmarks/scripts/servers.sh
source "$(dirname "$0")/servers.sh"

declare -a raft=() http=()

start_node() {
  local i=$1 members="" other
  shift
  for other in "$@"; do
    members+=${members:+,}n$other=127.0.0.1:${raft[other]}/${http[other]}
  done
  PORT=${http[i]} start_varve "n$i" "$jar" --varve.cluster.enabled=true \
    --varve.cluster.node-id="n$i" --varve.cluster.members="$members"
}

# Writes for a while and prints what came of it, after the name of the period.
measure() {
  "$java" -XX:+UseSerialGC -jar "$target/benchmarks.jar" http --url "${urls[n1]}" --target varve --name "$1" \
    --server-pid "${pids[n1]}" --workload get-put --connections "$connections" --keys 100000 --csv "$work/results.csv" \
    --seconds "$seconds" --warmup "$2" "${@:3}" > /dev/null
}

main() {
  local i padding measuring
  find_jar
  for i in 1 2 3 4; do
    raft[i]=$(free_port)
    http[i]=$(free_port)
  done
  for i in 1 2 3; do start_node "$i" 1 2 3; done
  start_node 4 1 2 4
  await "${pids[n1]}" "$work/n1.log" grep -q "The bootstrap of the cluster is complete" "$work/n1.log"
  curl -s --json '{"to":"n1"}' "${urls[n1]}/v1/admin/cluster/transfer" > /dev/null
  padding=$(printf '%0190d' 0)
  seq "$entries" | sed "s|.*|{\"put\":{\"key\":\"data/&\",\"value\":\"$padding\"}}|" \
    | curl -s -H 'Content-Type: application/x-ndjson' -T - -X POST "${urls[n1]}/v1/bulk?expected=$entries" | grep '"done":true'
  measure before 20
  measure before 2 --skip-load
  curl -s -X DELETE "${urls[n1]}/v1/admin/cluster/members/n3"
  kill "${pids[n3]}"
  measure copying 2 --skip-load &
  measuring=$!
  sleep 5 # until the client is warm
  curl -s --json "{\"id\":\"n4\",\"address\":\"127.0.0.1:${raft[4]}\",\"http\":\"127.0.0.1:${http[4]}\"}" \
    "${urls[n1]}/v1/admin/cluster/members" > /dev/null
  date '+The fourth node had its copy at %T'
  wait "$measuring"
  measure after 2 --skip-load
  measure after 2 --skip-load
  grep "installs a snapshot from the leader" "$work/n4.log" | tail -n 1
  cut -d, -f1,2,6,11,13 "$work/results.csv"
}

main
