# A private ledger, with every value of the chain set.
security:
  existingSecret: varve-tokens
prune:
  keepAge: 30d
  rules: []
evm:
  enabled: true
  chain: ledger
  chainId: 20270131
  fork: prague
  stateRoot: true
  balances:
    "0x00000000000000000000000000000000000000a1": "5"
    "0xAb00000000000000000000000000000000000001": "1000000000000000000000001"
  block:
    interval: 1s
    gasLimit: 100000000
