# shellcheck shell=bash
# The servers that the comparisons over HTTP start: new data in a temporary directory each, on
# loopback, stopped and removed at the end. Sourced by them.
#
# Environment: JAVA (java), PORT (a free one), VARVE_JAVA_OPTIONS, ETCD (etcd), DATA (directory for the data).
etcd=${ETCD:-etcd}
java=${JAVA:-${JAVA_HOME:+$JAVA_HOME/bin/}java}
read -r -a varve_options <<< "${VARVE_JAVA_OPTIONS:-}"

target=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)/target
work=$(mktemp -d "${DATA:-${TMPDIR:-/tmp}}/varve-benchmark.XXXXXX")
declare -A pids=() urls=()

clean_up() {
  local pid
  for pid in "${pids[@]}"; do
    kill -CONT "$pid" 2> /dev/null || true
    kill -TERM "$pid" 2> /dev/null || true
  done
  for pid in "${pids[@]}"; do
    wait "$pid" 2> /dev/null || true
  done
  rm -rf "$work"
}
trap clean_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

fail() {
  echo "${0##*/}: $*" >&2
  exit 1
}

# Waits up to 60 s until a command succeeds; ends if process $1 does, and shows the end of its log.
await() {
  local pid=$1 log=$2 attempt
  shift 2
  for ((attempt = 0; attempt < 300; attempt++)); do
    if "$@"; then
      return
    fi
    kill -0 "$pid" 2> /dev/null || break
    sleep 0.2
  done
  tail -n 20 "$log" >&2
  fail "the server did not start; above is the end of its log"
}

varve_port() {
  sed -n 's/.*Tomcat started on port \([0-9][0-9]*\).*/\1/p' "$work/$1.log" 2> /dev/null # it may not be there yet
}

varve_is_up() {
  [[ -n $(varve_port "$1") ]]
}

# Starts the server that is called $1 here from the jar $2; further arguments are settings.
start_varve() {
  local name=$1 jar=$2
  shift 2
  "$java" "${varve_options[@]}" -jar "$jar" --server.port="${PORT:-0}" --varve.data-dir="$work/$name" "$@" \
    > "$work/$name.log" 2>&1 &
  pids[$name]=$!
  await "${pids[$name]}" "$work/$name.log" varve_is_up "$name"
  urls[$name]=http://127.0.0.1:$(varve_port "$name")
}

# etcd wants to know its port in advance: two that are free now.
free_port() {
  local port
  while true; do
    port=$((20000 + RANDOM % 12000))
    if ! (exec 3<> "/dev/tcp/127.0.0.1/$port") 2> /dev/null; then
      echo "$port"
      return
    fi
  done
}

etcd_is_up() {
  (exec 3<> "/dev/tcp/127.0.0.1/${urls[etcd]##*:}") 2> /dev/null
}

start_etcd() {
  local peer
  urls[etcd]=http://127.0.0.1:$(free_port)
  peer=http://127.0.0.1:$(free_port)
  "$etcd" --data-dir "$work/etcd" --log-level error \
    --listen-client-urls "${urls[etcd]}" --advertise-client-urls "${urls[etcd]}" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
    --initial-cluster "default=$peer" > "$work/etcd.log" 2>&1 &
  pids[etcd]=$!
  await "${pids[etcd]}" "$work/etcd.log" etcd_is_up
}

# Lets one server run and the others stand still.
let_run() {
  local other
  for other in "${!pids[@]}"; do
    [[ $other == "$1" ]] || kill -STOP "${pids[$other]}"
  done
  kill -CONT "${pids[$1]}"
}

# Names the jar of the service that was built.
find_jar() {
  local jars
  mapfile -t jars < <(find "$target" -maxdepth 1 -name 'varve-*.jar')
  [[ ${#jars[@]} -eq 1 && -f $target/benchmarks.jar ]] \
    || fail "build first: ./mvnw -Pbench -DskipTests clean package"
  jar=${jars[0]}
}
