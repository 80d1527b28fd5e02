# The examples source this file. It sets the URL of the server, and defines helper functions.
set -euo pipefail
VARVE_URL="${VARVE_URL:-http://127.0.0.1:8080}"

say() {
  printf '\n== %s\n' "$*"
}

# call METHOD PATH [BODY]: sends a JSON request, and prints the response. Fails if the status is 400 or higher.
call() {
  local response status
  response="$(curl -sS -X "$1" "$VARVE_URL$2" -H 'Content-Type: application/json' ${3:+--data-binary "$3"} \
    -w '\n%{http_code}')"
  status="${response##*$'\n'}"
  printf '%s\n' "${response%$'\n'*}"
  if ((status >= 400)); then
    echo "$1 $2 answered $status" >&2
    return 1
  fi
}

# field NAME: reads JSON from standard input, and prints the number or string in the field NAME.
field() {
  sed -n 's/.*"'"$1"'":"\{0,1\}\([^",}]*\).*/\1/p'
}
