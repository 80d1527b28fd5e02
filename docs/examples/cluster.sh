#!/usr/bin/env bash
# Starts a cluster of three nodes on this machine, writes through one node, and reads from another node.
# Then kills the leader, and shows that the cluster still accepts writes.
# Build Varve first with ./mvnw -DskipTests package. Set JAR to run another jar, and JAVA to use another java command.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

source packaging/jdk.sh
java="${JAVA:-$(require_java java)/bin/java}"
jar="${JAR:-$(find target -maxdepth 1 -name 'varve-*.jar' ! -name '*-client.jar' | head -n 1)}"
[[ -f $jar ]] || { echo "Build first: ./mvnw -DskipTests package" >&2; exit 1; }
work="$(mktemp -d)"
# The nodes use this port and the next two ports for HTTP, and the following three ports for the cluster.
first="${PORT:-18080}"
pids=()

clean_up() {
  kill "${pids[@]}" 2>/dev/null || true
  wait 2>/dev/null || true
  rm -rf "$work"
}
trap clean_up EXIT

members=""
for i in 1 2 3; do
  members+="${members:+,}n$i=127.0.0.1:$((first + 2 + i))/$((first - 1 + i))"
done
for i in 1 2 3; do
  "$java" -Xmx300m --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -jar "$jar" \
    --server.port=$((first - 1 + i)) --varve.data-dir="$work/n$i" --varve.cluster.enabled=true \
    --varve.cluster.node-id="n$i" --varve.cluster.members="$members" >"$work/n$i.log" 2>&1 &
  pids+=($!)
done

# ask NODE METHOD PATH [BODY]: repeats the request until the node responds.
ask() {
  until curl -sf -X "$2" "localhost:$((first - 1 + $1))$3" ${4:+-d "$4"}; do sleep 0.2; done
}

# leader NODE: prints the leader, according to the given node.
leader() {
  local found=""
  until [[ -n $found ]]; do
    found="$(ask "$1" GET /v1/cluster | sed -n 's/.*"leader":"n\([0-9]\)".*/\1/p')"
    sleep 0.1
  done
  echo "$found"
}

for node in 1 2 3; do
  until [[ "$(ask "$node" GET /v1/cluster)" == *'"leader":'* ]]; do sleep 0.2; done
done
echo "Three nodes are a cluster."
ask 1 PUT /v1/kv/greeting hello >/dev/null
echo "Written through n1, read at n2: $(ask 2 GET /v1/kv/greeting)"

old="$(leader 1)"
other=$((old % 3 + 1))
disown "${pids[old - 1]}"
kill -9 "${pids[old - 1]}"
echo "The leader is killed."
ask "$other" PUT /v1/kv/greeting 'hello again' >/dev/null
[[ "$(leader "$other")" != "$old" ]] && echo "Another one leads."
last=$((other % 3 + 1))
[[ $last == "$old" ]] && last=$((last % 3 + 1))
echo "Read at another node: $(ask "$last" GET /v1/kv/greeting)"
