#!/usr/bin/env bash
# A session store: each session expires automatically, and each request extends its session.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# visit SESSION: sets the session to expire two seconds from now. Fails if the session has already expired.
visit() {
  call POST /v1/txn "{\"success\":[{\"touch\":{\"key\":\"sessions-demo/$1\",\"ttl\":\"PT2S\"}}]}" |
    grep -q '"touched":true'
}

call POST /v1/batch '{"operations":[
  {"put":{"key":"sessions-demo/a","value":"Ada","ttl":"PT2S"}},
  {"put":{"key":"sessions-demo/b","value":"Ben","ttl":"PT2S"}}]}'

say "Ada goes on, Ben does not"
while curl -sf "$VARVE_URL/v1/kv/sessions-demo/b" >/dev/null; do
  visit a
  sleep 0.2
done
call GET '/v1/entries?prefix=sessions-demo/' | grep -o '"value":"[^"]*"'
visit b || echo "Ben's session has ended"
