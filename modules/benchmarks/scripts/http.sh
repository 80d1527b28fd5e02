#!/usr/bin/env bash
# Compares get-and-put transactions over HTTP: Varve, the same where it asks for tokens, and etcd where
# it is installed.
#
#   ./mvnw -Pbench -DskipTests package
#   modules/benchmarks/scripts/http.sh [file.csv]
#
# All run on this machine, on loopback, one node, with an fsync before each response, and with new
# data in a temporary directory. Rounds go in turn; while one server is measured the others are
# stopped (SIGSTOP), so that they do not take its CPU. Everything is stopped and removed at the end.
#
# Environment: ROUNDS (5), SECONDS_EACH (10), WARMUP (5), CONNECTIONS (1,32,128), KEYS (100000),
# WORKLOAD (get-put), SERVERS (varve varve-token etcd), and those of servers.sh.
set -euo pipefail

rounds=${ROUNDS:-5}
seconds=${SECONDS_EACH:-10}
warmup=${WARMUP:-5}
connections=${CONNECTIONS:-1,32,128}
keys=${KEYS:-100000}
workload=${WORKLOAD:-get-put}
read -r -a servers <<< "${SERVERS:-varve varve-token etcd}"
# shellcheck source=modules/benchmarks/scripts/servers.sh
source "$(dirname "$0")/servers.sh"
csv=${1:-$work/results.csv}
token=

# Ten tokens, each for some prefixes, of which the load shows the last: its keys begin with "key".
start_varve_with_tokens() {
  local settings=(--varve.security.mode=token) setting n
  for ((n = 0; n < 10; n++)); do
    token=$("$java" -jar "$1" new-token "load$n" --roles=reader,writer | grep -m 1 '^varve_')
    setting=--varve.security.tokens.load$n
    settings+=(
      "$setting.sha256=$(printf %s "$token" | sha256sum | cut -d' ' -f1)"
      "$setting.roles=reader,writer"
      "$setting.prefixes=a/,key,z/"
    )
  done
  start_varve varve-token "$1" "${settings[@]}"
}

# Measures one server while the other one stands still; further arguments are options.
measure() {
  local server=$1 kind=$1
  shift
  if [[ $server == varve-token ]]; then
    kind=varve
    export VARVE_TOKEN=$token
  else
    unset VARVE_TOKEN
  fi
  let_run "$server"
  "$java" -XX:+UseSerialGC -jar "$target/benchmarks.jar" http \
    --url "${urls[$server]}" --target "$kind" --name "$server" --server-pid "${pids[$server]}" \
    --workload "$workload" --connections "$connections" --keys "$keys" --csv "$csv" "$@"
  echo
}

# The median over the rounds, for each server and number of connections.
summary() {
  # No column used here can hold a comma; those that can come after them.
  awk -F, '
    NR == 1 { for (i = 1; i <= NF; i++) column[$i] = i; next }
    { print $column["connections"], $column["target"], $column["requests_per_second"],
        $column["service_p50_ms"], $column["service_p99_ms"], $column["service_p99.9_ms"] }
  ' "$csv" | sort -k1,1n -k2,2 | awk '
    function median(name,   n, i, j, t, v) {
      n = split(list[name], v, " ")
      for (i = 2; i <= n; i++)
        for (j = i; j > 1 && v[j - 1] + 0 > v[j] + 0; j--) { t = v[j]; v[j] = v[j - 1]; v[j - 1] = t }
      return n % 2 ? v[(n + 1) / 2] : (v[n / 2] + v[n / 2 + 1]) / 2
    }
    function flush_row() {
      if (row != "")
        printf "%11s  %-11s %12.0f %10.2f %10.2f %10.2f\n",
          where[1], where[2], median("rate"), median("p50"), median("p99"), median("p999")
      delete list
    }
    BEGIN {
      printf "%11s  %-11s %12s %10s %10s %10s\n",
        "connections", "server", "requests/s", "p50 ms", "p99 ms", "p99.9 ms"
    }
    $1 " " $2 != row { flush_row(); row = $1 " " $2; split(row, where, " ") }
    { list["rate"] = list["rate"] " " $3; list["p50"] = list["p50"] " " $4
      list["p99"] = list["p99"] " " $5; list["p999"] = list["p999"] " " $6 }
    END { flush_row() }'
}

main() {
  local server round
  find_jar
  [[ ! -s $csv ]] || fail "$csv exists; name a new file, since the medians are taken over all of it"
  for server in "${servers[@]}"; do
    case $server in
      varve) start_varve varve "$jar" ;;
      varve-token) start_varve_with_tokens "$jar" ;;
      etcd)
        if command -v "$etcd" > /dev/null; then
          start_etcd
        else
          echo "etcd is not installed: measuring Varve alone."
        fi
        ;;
      *) fail "SERVERS names $server, which is none of varve, varve-token, etcd" ;;
    esac
  done
  for ((round = 1; round <= rounds; round++)); do
    for server in "${servers[@]}"; do
      [[ -n ${pids[$server]:-} ]] || continue
      echo "Round $round of $rounds"
      if ((round == 1)); then
        measure "$server" --seconds "$seconds" --warmup "$((warmup * 2))"
      else
        measure "$server" --seconds "$seconds" --warmup "$warmup" --skip-load
      fi
    done
  done
  echo "Median of $rounds rounds, $workload"
  summary
}

main
