#!/usr/bin/env bash
# A rate limiter that allows each client three requests in two seconds. Any number of servers can share the limit.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# allowed CLIENT: counts a request, and fails if the client has exceeded the limit. The count expires two seconds
# after the client's first request.
allowed() {
  local response
  response="$(call POST /v1/txn "{\"compare\":[{\"key\":\"rate-demo/$1\",\"exists\":true}],
    \"success\":[{\"add\":{\"key\":\"rate-demo/$1\",\"delta\":1}}],
    \"failure\":[{\"put\":{\"key\":\"rate-demo/$1\",\"value\":\"1\",\"ttl\":\"PT2S\"}}]}")"
  [[ "$response" != *'"add"'* ]] || (("$(field value <<<"$response")" <= 3))
}

for request in {1..5}; do
  allowed ada && echo "request $request is served" || echo "request $request is refused"
done

say "After two seconds the count has expired"
until allowed ada; do sleep 0.2; done
echo "a request is served again"
