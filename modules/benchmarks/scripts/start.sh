#!/usr/bin/env bash
# Times starts of the service in turns, from exec until /readyz answers, each on an empty store:
#
#   modules/benchmarks/scripts/start.sh ROUNDS COMMAND...
#   modules/benchmarks/scripts/start.sh 9 'java -jar earlier.jar' 'java -jar varve.jar' image:varve
#
# An image runs with 1536 MiB, as in the chart; its time includes that of the container engine. A first round is not
# counted. Prints medians with the least and the most, and their ratios to those of the first command. Needs Linux.
set -euo pipefail

rounds=$1
shift
commands=("$@")
work=$(mktemp -d)
container=
pid=

stop() {
  if [[ -n $container ]]; then
    docker rm --force --volumes "$container" >/dev/null
  elif [[ -n $pid ]]; then
    kill "$pid"
    wait "$pid" || true
  fi
  container='' pid=''
  rm -rf "$work/data"
}
trap 'stop; rm -rf "$work"' EXIT

# Prints wall time and processor time in ms, and resident memory in MiB.
start() {
  local port began ready
  port=$(python3 -c 'import socket; s = socket.create_server(("127.0.0.1", 0)); print(s.getsockname()[1])')
  local settings=(--server.address=127.0.0.1 "--server.port=$port")
  began=${EPOCHREALTIME/./}
  if [[ $1 == image:* ]]; then
    # shellcheck disable=SC2086 # options of docker run may come before the name
    container=$(docker run --detach --memory 1536m --network host --no-healthcheck ${1#image:} "${settings[@]}")
    pid=$(docker inspect --format '{{.State.Pid}}' "$container")
  else
    $1 "${settings[@]}" --varve.data-dir="$work/data" >"$work/log" 2>&1 &
    pid=$!
  fi
  until { : <>"/dev/tcp/127.0.0.1/$port"; } 2>/dev/null &&
    curl --silent --fail --output /dev/null "http://127.0.0.1:$port/readyz"; do
    kill -0 "$pid"
    sleep 0.05
  done
  ready=${EPOCHREALTIME/./}
  awk -v wall=$(((ready - began) / 1000)) -v tick="$(getconf CLK_TCK)" -v page="$(getconf PAGESIZE)" \
    '{ print wall, ($14 + $15 + $16 + $17) * 1000 / tick, int($24 * page / 2^20) }' "/proc/$pid/stat"
}

for ((round = 0; round <= rounds; round++)); do
  for i in "${!commands[@]}"; do
    start "${commands[i]}" >>"$work/$i"
    stop
  done
done

# Prints the median, the least and the most of a column.
spread() {
  tail -n +2 "$work/$1" | cut -d' ' -f"$2" | sort -n | awk '{ v[NR] = $1 } END { print v[int((NR + 1) / 2)], v[1], v[NR] }'
}

echo '| Command | Until ready, ms | Ratio | Processor time, ms | Ratio | RSS, MiB | Ratio |'
echo '|---|---:|---:|---:|---:|---:|---:|'
for i in "${!commands[@]}"; do
  printf '| %s |' "${commands[i]}"
  for column in 1 2 3; do
    echo "$(spread "$i" $column) $(spread 0 $column)" | awk '{ printf " %d [%d, %d] | %.2f |", $1, $2, $3, $1 / $4 }'
  done
  echo
done
