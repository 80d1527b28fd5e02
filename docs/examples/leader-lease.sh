#!/usr/bin/env bash
# A leader lease: one of two servers is the leader for as long as it renews its lease. Each leader has a term, which
# is the revision of its election. Every write checks the term, so a former leader can no longer write.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# lead NAME: takes the lease if the lease is free, and prints the new term.
lead() {
  local response
  response="$(call POST /v1/txn "{\"compare\":[{\"key\":\"leader-demo/leader\",\"exists\":false}],\"success\":[
    {\"put\":{\"key\":\"leader-demo/leader\",\"value\":\"$1\",\"ttl\":\"PT2S\"}},
    {\"put\":{\"key\":\"leader-demo/term\",\"value\":\"$1\"}}]}")"
  grep -q '"succeeded":true' <<<"$response" && field durableRevision <<<"$response"
}

# write TERM VALUE: writes the value and renews the lease, but only if TERM is still the current term.
write() {
  call POST /v1/txn "{\"compare\":[{\"key\":\"leader-demo/term\",\"revision\":{\"eq\":$1}}],\"success\":[
    {\"put\":{\"key\":\"leader-demo/work\",\"value\":\"$2\"}},
    {\"touch\":{\"key\":\"leader-demo/leader\",\"ttl\":\"PT2S\"}}]}" | grep -q '"succeeded":true'
}

first="$(lead one)" && echo "one leads"
lead two || echo "two does not: one leads"
write "$first" "by one" && echo "one writes and renews its lease"

say "One is away, and two tries until the lease has expired"
until second="$(lead two)"; do sleep 0.2; done
echo "two leads"
write "$first" "by one, late" || echo "one comes back and is refused: its term is over"
write "$second" "by two" && call GET /v1/kv/leader-demo/work
