#!/usr/bin/env bash
# Measures the processor time of a linearizable read in a cluster, of its three nodes together.
#
#   modules/benchmarks/scripts/cluster-reads.sh JAR...
#
# Each jar gets a new cluster on loopback, one after the other. Each client reads a small value
# from one node after the other, in a closed loop. The time is from /proc/PID/stat.
#
# Environment: ROUNDS (3), SECONDS_EACH (15), WARMUP (60), CLIENTS (48; a list), and those
# of servers.sh.
set -euo pipefail

rounds=${ROUNDS:-3}
seconds=${SECONDS_EACH:-15}
warmup=${WARMUP:-60}
read -ra clients <<< "${CLIENTS:-48}"
value=the-value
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

# Reads with $1 clients for $2 seconds, and prints the number of reads.
read_everywhere() {
  "$java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "$(dirname "$0")/RoundRobinReads.java" "$1" "$2" $value \
    "${urls[${nodes[1]}]}" "${urls[${nodes[2]}]}" "${urls[${nodes[3]}]}"
}

# Prints the user and system time of all nodes, in clock ticks.
ticks() {
  local node
  for node in "${nodes[@]}"; do
    cat "/proc/${pids[$node]}/stat"
  done | awk '{ sum += $14 + $15 } END { print sum }'
}

# Measures one round with $2 clients, and prints its result after the label $1.
measure() {
  local before reads
  before=$(ticks)
  reads=$(read_everywhere "$2" "$seconds")
  echo "$1, $2 clients: $((($(ticks) - before) * 1000000 / $(getconf CLK_TCK) / reads)) us per read, $((reads / seconds)) reads per second"
}

(($#)) || fail "name at least one jar of the service"
for ((number = 1; number <= $#; number++)); do
  start_cluster "jar$number" "${!number}"
  curl -sf -o /dev/null -X PUT -d $value "${urls[${nodes[1]}]}/v1/kv/x"
  read_everywhere "${clients[0]}" "$warmup" > /dev/null
  for ((round = 1; round <= rounds; round++)); do
    for count in "${clients[@]}"; do
      measure "${!number}, round $round" "$count"
    done
  done
  stop_cluster
done
