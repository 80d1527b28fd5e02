#!/usr/bin/env bash
# Compares how commits reach those who watch: Varve and the JSON gateway of etcd, where it is installed.
#
#   ./mvnw -Pbench -DskipTests package
#   modules/benchmarks/scripts/watch.sh
#
# One writer. First it writes as fast as it can, which shows how many events a second come through;
# then at a fixed rate, which shows how long they take. Then 10 000 watchers of keys that are not
# written, beside a writer who should not feel them. Rounds go in turn, as in http.sh.
#
# Environment: ROUNDS (3), SECONDS_EACH (10), WARMUP (5), WATCHERS (1 100 1000), MANY (10000), RATE
# (20, writes a second), SERVERS (varve etcd), and those of servers.sh.
set -euo pipefail

rounds=${ROUNDS:-3}
times=(--seconds "${SECONDS_EACH:-10}" --warmup "${WARMUP:-5}")
many=${MANY:-10000}
read -r -a watchers <<< "${WATCHERS:-1 100 1000}"
read -r -a servers <<< "${SERVERS:-varve etcd}"
# shellcheck source=modules/benchmarks/scripts/servers.sh
source "$(dirname "$0")/servers.sh"

# Measures one server; further arguments are options.
measure() {
  let_run "$1"
  "$java" -XX:+UseSerialGC -jar "$target/benchmarks.jar" watch \
    --url "${urls[$1]}" --target "${1^^}" "${times[@]}" "${@:2}"
}

main() {
  local server round number
  find_jar
  for server in "${servers[@]}"; do
    case $server in
      varve)
        start_varve varve "$jar" --server.tomcat.max-connections=$((many + 100)) \
          --varve.watch.max-watchers=$((many + 100)) --varve.watch.max-watchers-per-caller=$((many + 100))
        ;;
      etcd) start_etcd ;;
      *) fail "SERVERS names $server, which is neither varve nor etcd" ;;
    esac
  done
  for ((round = 1; round <= rounds; round++)); do
    for number in "${watchers[@]}"; do
      for server in "${servers[@]}"; do measure "$server" --watchers "$number"; done
      for server in "${servers[@]}"; do measure "$server" --watchers "$number" --rate "${RATE:-20}"; done
    done
    for server in "${servers[@]}"; do measure "$server" --watchers "$many" --keys "$many"; done
    for server in "${servers[@]}"; do
      measure "$server" --watchers 0
      measure "$server" --watchers "$many" --keys "$many" --idle
    done
  done
}

main
