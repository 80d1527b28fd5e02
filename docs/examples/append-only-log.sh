#!/usr/bin/env bash
# An append-only log: several writers append entries, and every reader sees the entries in the same order.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# append TEXT: adds an entry and prints its key.
append() {
  call POST /v1/txn "{\"success\":[{\"put\":{\"key\":{\"prefix\":\"log-demo/\",\"revision\":true},
    \"value\":\"$1\"}}]}" | field key
}

for writer in one two three; do
  for entry in {1..5}; do append "$entry of $writer" >/dev/null; done &
done
wait

say "The first three of all entries"
call GET '/v1/entries?prefix=log-demo/&limit=3' | grep -o '"key":"[^"]*","value":"[^"]*"'

last="$(append "the last one")"
say "What follows $last"
append "one more" >/dev/null
call GET "/v1/entries?start=$last&end=log-demo0" | grep -o '"value":"[^"]*"'
