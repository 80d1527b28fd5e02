#!/usr/bin/env bash
# Starts a development chain, deploys Token.sol, reads last week's balance, and mirrors the balances to a second store.
# Build Varve first with ./mvnw -DskipTests package. Set JAR to run another jar, and JAVA to use another java command.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

source packaging/jdk.sh
java="${JAVA:-$(require_java java)/bin/java}"
jar="${JAR:-$(find target -maxdepth 1 -name 'varve-*.jar' ! -name '*-client.jar' | head -n 1)}"
[[ -f $jar ]] || { echo "Build first: ./mvnw -DskipTests package" >&2; exit 1; }
port="${PORT:-18080}" # the mirror listens on the next port
VARVE_URL="http://127.0.0.1:$port"
mirror="http://127.0.0.1:$((port + 1))"
work="$(mktemp -d)"
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT

# Two accounts that every development chain has. The chain knows their private keys, and signs their transactions.
ada=0xf39fd6e51aad88f6f4ce6ab8827279cfffb92266
ben=0x70997970c51812dc3a010c7d01b50e0d17dc79c8

# start PORT SETTING...: starts a server, and waits until the server is ready.
start() {
  "$java" -Xmx300m -jar "$jar" --server.port="$1" --varve.data-dir="$work/$1" "${@:2}" >"$work/$1.log" 2>&1 &
  until curl -sf "127.0.0.1:$1/actuator/health/readiness" >/dev/null; do
    kill -0 $! || { cat "$work/$1.log" >&2; exit 1; }
    sleep 0.2
  done
}

# rpc METHOD [PARAMETERS]: calls a JSON-RPC method, and prints the response. Fails if the response is an error.
rpc() {
  local response
  response="$(call POST /v1/evm/dev '{"jsonrpc":"2.0","id":1,"method":"'"$1"'","params":['"${2:-}"']}')"
  [[ $response == *'"result"'* ]] || { echo "$response" >&2; return 1; }
  echo "$response"
}

# word HEX: pads an address or a number to the 32 bytes of an argument.
word() {
  printf '%64s' "${1#0x}" | tr ' ' 0
}

# pay_ben AMOUNT: calls transfer(address,uint256) as Ada.
pay_ben() {
  rpc eth_sendTransaction '{"from":"'$ada'","to":"'"$token"'","data":"0xa9059cbb'"$(word $ben)$(printf %064x "$1")"'"}'
}

# balance_of_ben BLOCK: calls balanceOf(address) on the state of a block.
balance_of_ben() {
  printf %d "$(rpc eth_call '{"to":"'"$token"'","data":"0x70a08231'"$(word $ben)"'"},"'"$1"'"' | field result)"
}

# key TEXT HEX: prints the key that consists of TEXT followed by the bytes HEX, encoded as base64url.
key() {
  printf '%s%b' "$1" "$(sed 's/../\\x&/g' <<<"${2#0x}")" | base64 | tr '+/' '-_' | tr -d '=\n'
}

say "Start a chain and deploy the token"
start "$port" --spring.profiles.active=evm-dev
hash="$(rpc eth_sendTransaction '{"from":"'$ada'","data":"0x'"$(<docs/examples/Token.bin)"'"}' | field result)"
token="$(rpc eth_getTransactionReceipt "\"$hash\"" | field contractAddress)"
echo "The token is at $token."

say "Ada pays Ben 100, and a week later 50"
pay_ben 100
last_week="$(rpc eth_blockNumber | field result)"
rpc evm_increaseTime $((7 * 24 * 3600))
pay_ben 50
echo "Ben has $(balance_of_ben latest). Last week Ben had $(balance_of_ben "$last_week")."

say "A block is a revision: hold that of last week, and prune all other history"
revision="$(rpc eth_getBlockByNumber "\"$last_week\",false" | field revision)"
call POST /v1/admin/holds '{"revision":'$((revision))',"ttl":"P7D","label":"audit"}'
call POST /v1/admin/flush >/dev/null
call POST /v1/admin/prune '{"keepVersions":1,"keepAge":"PT0S"}' >/dev/null
echo "The held block still says $(balance_of_ben "$last_week"). The block before it:"
rpc eth_getBalance "\"$ada\",\"0x1\"" || true

say "A second store follows the storage of the token, and Ada pays 25"
start $((port + 1)) --varve.mirrors.token.url="$VARVE_URL" \
  --varve.mirrors.token.prefix="b64:$(key evm/dev/s "$token")" --varve.mirrors.token.into=token/
pay_ben 25
paid="$(rpc eth_getBlockByNumber '"latest",false' | field revision)"
until [[ "$(curl -sSf "$mirror/v1/admin/mirrors" | field revision)" -ge $paid ]]; do sleep 0.2; done
# Solidity stores balanceOf[ben] in the slot keccak256(ben, 0). Varve's key for a slot ends with the length of the
# slot (0x20), followed by the slot.
slot="$(rpc web3_sha3 "\"0x$(word $ben)$(word 0)\"" | field result)"
value="$(curl -sSf "$mirror/v1/kv-b64/$(key token/ "20${slot#0x}")" | od -An -tx1 | tr -d ' \n')"
echo "In the mirror, Ben has $((0x$value))."
