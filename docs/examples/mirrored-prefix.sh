#!/usr/bin/env bash
# Writes keys to one server, and shows them arriving at a second server that mirrors their prefix.
# The second server must run at VARVE_MIRROR_URL, with these settings:
#   varve.mirrors.settings.url=<VARVE_URL>
#   varve.mirrors.settings.prefix=settings/
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
VARVE_MIRROR_URL="${VARVE_MIRROR_URL:-http://127.0.0.1:8081}"

# mirror METHOD PATH [BODY]: works like call, but sends the request to the mirror.
mirror() {
  VARVE_URL="$VARVE_MIRROR_URL" call "$@"
}

before="$(mirror GET /v1/status | field revision)"

say "One transaction at the source"
call POST /v1/txn '{"success":[
  {"put":{"key":"settings/limit","value":"10"}},{"put":{"key":"settings/color","value":"red"}}]}'

say "The mirror applies it as one commit"
grep -m 1 '"changes"' \
  < <(curl -sfN -m 30 "$VARVE_MIRROR_URL/v1/watch?prefix=settings/&after=$before&progress=PT1S")

say "How far the mirror is: everything up to this revision of the source has been applied"
mirror GET /v1/admin/mirrors

say "The range can only be written at its source"
mirror PUT /v1/kv/settings/limit 20 || true
