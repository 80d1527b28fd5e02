#!/usr/bin/env bash
# Makes the tables of docs/operate/tuning.md. Arguments choose some of: updates large disk. "disk" needs strace.
set -euo pipefail

jar=${BENCHMARKS_JAR:-$(dirname "$0")/../../../target/benchmarks.jar}
tuning=(java -Xms3g -Xmx3g -XX:+UseCompactObjectHeaders -jar "$jar" tuning --rounds 3)

updates() {
  "${tuning[@]}" --keys 100000 --count 250000 --all wal.sync=interval \
    defaults prune.keep-versions=1 flush.max-bytes=12MB,memtable.max-bytes=50MB,cache.max-bytes=12MB
}

large() {
  "${tuning[@]}" --keys 1000 --value-bytes 65536 --count 8000 --all wal.sync=interval \
    defaults prune.keep-versions=1 memtable.max-bytes=1024MB flush.max-bytes=256MB,memtable.max-bytes=1024MB
}

# Each sync takes 10 ms longer.
disk() {
  for threads in 1 32; do
    strace --follow-forks --seccomp-bpf --output /dev/null --trace fsync,fdatasync,msync \
      --inject fsync,fdatasync,msync:delay_enter=10000 \
      "${tuning[@]}" --keys 10000 --count $((threads * 200)) --threads $threads defaults wal.sync=interval
  done
}

(($#)) || set -- updates large disk
for table; do
  printf '\n%s\n\n' "$table"
  case $table in
    updates) updates ;;
    large) large ;;
    disk) disk ;;
    *) echo "There is no table '$table'." >&2 && exit 2 ;;
  esac
done
