#!/usr/bin/env bash
# After anvil_reset, anvil no longer has the CREATE2 deployer that it started with.
#
# One would guess: a reset of a chain that forks nothing gives the state of a new anvil. A test suite could then reset between
# its cases instead of starting the program again.
#
# What happens: the funded accounts are back, but the account 0x4e59…956C has no code. A forge script with a salt, which passed
# before the reset, then fails with "missing CREATE2 deployer".
#
# What follows: start anvil anew, or use evm_snapshot and evm_revert. DevToolsIT starts it for each test.
#
# Tried with anvil 1.7.1 from npm's @foundry-rs/anvil, Linux on x86-64, 2026-12-29.
# Source: observed; the call is documented at https://getfoundry.sh/anvil/reference.
set -euo pipefail

work=$(mktemp -d)
port=28545
anvil=
trap 'kill $anvil 2>/dev/null; rm -rf "$work"' EXIT
cd "$work"
npm install --silent --ignore-scripts --no-audit --no-fund @foundry-rs/anvil@1.7.1
program=$(echo node_modules/@foundry-rs/anvil-*/bin/anvil)
"$program" --version | sed -n 1p
timeout 60 "$program" --silent --port $port &
anvil=$!

rpc() {
  curl --silent --retry 20 --retry-connrefused --retry-delay 1 "127.0.0.1:$port" \
    --json "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"$1\",\"params\":[${2:-}]}"
}
code() { rpc eth_getCode '"0x4e59b44847b379578588920cA78FbF26c0B4956C","latest"' | sed 's/.*"result":"\([^"]*\)".*/\1/'; }

before=$(code)
rpc anvil_reset >/dev/null
after=$(code)
echo "bytes of code before the reset: $((${#before} / 2 - 1)); after it: $((${#after} / 2 - 1))"
[[ $before == 0x7f* && $after == 0x ]]
