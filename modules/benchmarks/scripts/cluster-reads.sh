#!/usr/bin/env bash
# Measures the processor time of a linearizable read in a cluster, of its three nodes together.
#
#   ./mvnw -Pbench -DskipTests package
#   modules/benchmarks/scripts/cluster-reads.sh JAR...
#
# Each jar gets a new cluster on loopback, one after the other. Every node has the same number of
# connections, which read values of 64 bytes in a closed loop. The time is from /proc/PID/stat.
#
# Environment: ROUNDS (3), SECONDS_EACH (15), WARMUP (60), CONNECTIONS (16 for each node), and those
# of servers.sh.
set -euo pipefail

rounds=${ROUNDS:-3}
seconds=${SECONDS_EACH:-15}
warmup=${WARMUP:-60}
connections=${CONNECTIONS:-16}
# shellcheck source=modules/benchmarks/scripts/servers.sh
source "$(dirname "$0")/servers.sh"
nodes=()

# Starts the cluster that is called $1 here from the jar $2.
start_cluster() {
  local i members='' http=()
  for i in 1 2 3; do
    http[i]=$(free_port)
    members+=${members:+,}n$i=127.0.0.1:$(free_port)/${http[i]}
    nodes[i]=$1-$i
  done
  for i in 1 2 3; do
    PORT=${http[i]} start_varve "${nodes[i]}" "$2" --varve.cluster.enabled=true \
      --varve.cluster.node-id="n$i" --varve.cluster.members="$members"
  done
  for i in 1 2 3; do
    await "${pids[${nodes[i]}]}" "$work/${nodes[i]}.log" curl -sf -o /dev/null "${urls[${nodes[i]}]}/readyz"
  done
}

stop_cluster() {
  local node
  for node in "${nodes[@]}"; do
    kill -KILL "${pids[$node]}"
    wait "${pids[$node]}" 2> /dev/null || true
    unset "pids[$node]"
  done
}

# Reads at the node $1; further arguments are options.
read_at() {
  local node=$1
  shift
  "$java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -jar "$target/benchmarks.jar" http --url "${urls[$node]}" \
    --workload get --keys 1000 --connections "$connections" --warmup 0 "$@" > "$work/$node.out" 2>&1 ||
    fail "reads at $node failed: $(cat "$work/$node.out")"
}

# Reads at all nodes for $1 seconds, and leaves the result of each in a CSV file.
read_everywhere() {
  local node reader readers=()
  rm -f "$work"/*.csv
  for node in "${nodes[@]}"; do
    read_at "$node" --skip-load --seconds "$1" --csv "$work/$node.csv" &
    readers+=($!)
  done
  for reader in "${readers[@]}"; do
    wait "$reader"
  done
}

# Prints the user and system time of all nodes, in clock ticks.
ticks() {
  local node
  for node in "${nodes[@]}"; do
    cat "/proc/${pids[$node]}/stat"
  done | awk '{ sum += $14 + $15 } END { print sum }'
}

# Measures one round, and prints its result after the label $1.
measure() {
  local before
  before=$(ticks)
  read_everywhere "$seconds"
  awk -F, -v label="$1" -v ticks=$(($(ticks) - before)) -v hertz="$(getconf CLK_TCK)" -v seconds="$seconds" '
    FNR == 1 { for (i = 1; i <= NF; i++) if ($i == "requests_per_second") column = i; next }
    { rate += $column; rates = rates sprintf(" %.0f", $column) }
    END { printf "%s: %.1f us per read; reads per second at the nodes:%s\n", label, 1e6 * ticks / hertz / (rate * seconds), rates }
  ' "$work"/*.csv
}

(($#)) || fail "name at least one jar of the service"
for ((number = 1; number <= $#; number++)); do
  start_cluster "jar$number" "${!number}"
  read_at "${nodes[1]}" --seconds 1 # writes the keys
  read_everywhere "$warmup"
  for ((round = 1; round <= rounds; round++)); do
    measure "${!number}, round $round"
  done
  stop_cluster
done
