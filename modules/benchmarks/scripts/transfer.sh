#!/usr/bin/env bash
# Measures export and import beside POST /v1/bulk, and checks that entries come back byte for byte.
#
#   ./mvnw -Pbench -DskipTests package
#   modules/benchmarks/scripts/transfer.sh
#
# Loads the same entries in both ways in turn, each into a server of its own. Then exports them, kills an import half-way,
# lets it go on, and compares the two stores. A third of the keys and values are bytes that are no text.
#
# Environment: ENTRIES (1000000), ROUNDS (3), PINNED (set it to give the server the first processor, and its clients the
# second), and those of servers.sh.
set -euo pipefail

entries=${ENTRIES:-1000000}
rounds=${ROUNDS:-3}
# shellcheck source=modules/benchmarks/scripts/servers.sh
source "$(dirname "$0")/servers.sh"

# Runs a command against the server $1, in the process of this shell.
varve() {
  VARVE_JAR=$jar VARVE_URL=$1 exec "$target/../packaging/varve" "${@:2}"
}

# Entries as export writes them; with the argument bulk, as /v1/bulk reads them.
generate() {
  python3 - "$entries" "${1:-}" <<'PYTHON'
import base64, json, random, sys
randomness = random.Random(1)
for i in range(int(sys.argv[1])):
    value = randomness.randbytes(100)
    if i % 3 == 0:
        entry = {"key": {"base64": base64.b64encode(b"\xff" + i.to_bytes(8, "big")).decode()},
                 "value": {"base64": base64.b64encode(value).decode()}}
    else:
        entry = {"key": f"data/{i:09}", "value": value.hex()}
    print(json.dumps({"put": entry} if sys.argv[2] else entry, separators=(",", ":")))
if not sys.argv[2]:
    print(json.dumps({"done": True, "entries": int(sys.argv[1])}))
PYTHON
}

# Seconds that a command takes, after its name.
timed() {
  local name=$1 began=$EPOCHREALTIME
  shift
  ("$@") > "$work/$name.out"
  awk -v n="$name" -v e="$entries" -v s="$(bc <<< "$EPOCHREALTIME - $began")" \
    'BEGIN { printf "%-8s %6.1f s %9d entries/s\n", n, s, e / s }'
}

# Starts a server on the first processor if PINNED is set.
start() {
  start_varve "$1" "$jar"
  [[ -z ${PINNED:-} ]] || taskset -acp 0 "${pids[$1]}" > /dev/null
}

bulk() {
  curl -sf -H 'Content-Type: application/x-ndjson' -T "$work/bulk.ndjson" -X POST "$1/v1/bulk?expected=$entries" |
    grep '"done":true'
}

main() {
  local round importing
  find_jar
  generate > "$work/all.ndjson"
  generate bulk > "$work/bulk.ndjson"
  [[ -z ${PINNED:-} ]] || taskset -cp 1 $$ > /dev/null
  for ((round = 1; round <= rounds; round++)); do
    start "bulk$round"
    timed bulk bulk "${urls[bulk$round]}"
    kill "${pids[bulk$round]}"
    start "import$round"
    timed import varve "${urls[import$round]}" import "$work/all.ndjson"
    ((round == rounds)) || kill "${pids[import$round]}"
  done
  timed export varve "${urls[import$rounds]}" export "$work/first.ndjson"

  start copy
  varve "${urls[copy]}" import "$work/first.ndjson" > /dev/null &
  importing=$!
  until [[ -e $work/first.ndjson.position ]]; do sleep 0.1; done
  kill -9 "$importing"
  wait "$importing" 2> /dev/null || true
  (varve "${urls[copy]}" import "$work/first.ndjson")
  (varve "${urls[copy]}" export "$work/second.ndjson") > /dev/null
  # Revisions are those of each store.
  cmp <(sed 's/,"revision":[0-9]*//' "$work/first.ndjson") <(sed 's/,"revision":[0-9]*//' "$work/second.ndjson")
  echo "Both stores have the same $(($(wc -l < "$work/second.ndjson") - 1)) entries."
}

main
