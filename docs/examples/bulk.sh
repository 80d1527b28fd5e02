#!/usr/bin/env bash
# A bulk load. The server commits larger chunks while the throughput is steady, and smaller chunks when it varies.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
LINES_TO_LOAD="${LINES_TO_LOAD:-200000}"

say "Loading $LINES_TO_LOAD entries; each line of the response is a chunk that is committed"
awk -v lines="$LINES_TO_LOAD" 'BEGIN {
    for (i = 1; i <= lines; i++) {
      printf "{\"put\":{\"key\":\"bulk-demo/%08d\",\"value\":\"value %d\"}}\n", i, i
    }
  }' |
  curl -sSfN -X POST "$VARVE_URL/v1/bulk?expected=$LINES_TO_LOAD" \
    -H 'Content-Type: application/x-ndjson' -H 'Expect:' -T - |
  # The HTTP status shows only that the load has begun. The last line of the response shows whether it is complete.
  awk '{ print; fflush(); last = $0 } END { exit last !~ /^\{"done":true/ }'

say "The first of them"
curl -sSf "$VARVE_URL/v1/entries?prefix=bulk-demo/&keysOnly=true&limit=2"
echo
