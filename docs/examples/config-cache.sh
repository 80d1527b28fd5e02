#!/usr/bin/env bash
# A cache that watches the configuration keys below a prefix, and misses no change when its connection breaks.
# Needs bash 4.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

declare -A config=()
revision=0 # the cache has applied all commits up to this revision

# change NAME VALUE…: acts as another client, which writes the given settings in one commit. Prints the revision.
change() {
  local operations=""
  while (($#)); do
    operations+="${operations:+,}{\"put\":{\"key\":\"config-demo/$1\",\"value\":\"$2\"}}"
    shift 2
  done
  call POST /v1/batch "{\"operations\":[$operations]}" | field revision
}

# connect BEGIN: opens a watch on file descriptor 3. BEGIN is the query parameter that says where the watch starts.
connect() {
  exec 3< <(curl -sfN "$VARVE_URL/v1/watch?prefix=config-demo/&progress=PT1S&$1")
}

# follow_to REVISION: applies events until the cache has reached the given revision.
follow_to() {
  local event change name
  while ((revision < $1)); do
    read -r -t 30 event <&3
    while read -r change; do
      name="$(field key <<<"$change")"
      name="${name#config-demo/}"
      if [[ "$change" == *'"deleted":true'* ]]; then
        unset "config[$name]"
        echo "  $name is deleted"
      else
        config[$name]="$(field value <<<"$change")"
        echo "  $name is ${config[$name]}"
      fi
    done < <(grep -o '{"key":[^}]*}' <<<"$event")
    # If the first field of an event is a number, that number is a revision after which the watch can resume.
    # An entry of the snapshot has no such revision.
    if [[ "$event" =~ ^\{\"[a-zA-Z]+\":([0-9]+) ]]; then
      revision="${BASH_REMATCH[1]}"
    fi
  done
}

say "The cache begins with the entries that exist"
newest="$(change color red limit 10)"
connect snapshot=true
follow_to "$newest"

say "Another client changes a setting"
follow_to "$(change limit 20)"

say "The connection breaks, and the settings go on changing"
exec 3<&-
change limit 30 color green >/dev/null
change limit 40 >/dev/null
newest="$(call DELETE /v1/kv/config-demo/color | field revision)"
echo "The cache still has limit ${config[limit]} and color ${config[color]}."

position="$(call GET /v1/status | field storeId)-$revision"
say "The cache resumes after $position and is sent each change"
connect "after=$position"
follow_to "$newest"
echo "The cache has limit ${config[limit]} and color ${config[color]:-none}."
