package io.varve.dashboard;

import static io.varve.dashboard.Panel.lines;

/** Panels about the chain of the EVM. They have no data unless it is enabled. */
final class ChainPanels {
  private static final String COUNT = "short";
  private static final String RATE = "ops";

  private ChainPanels() {}

  static Panel[] chain() {
    return new Panel[] {
      lines("Block height", "none")
          .shows("The number of the newest block on each node.")
          .query("{{instance}}", "max by (instance) (varve_evm_block_number{$here})")
          .whenBad(
              "It stands still without transactions. It falls after `evm_revert` or a restore."),
      lines("Chain transactions", RATE)
          .shows("Transactions a second by outcome, and those that parallel execution re-executed.")
          .query(
              "{{outcome}}", "sum by (outcome) (rate(varve_evm_transactions_total{$here}[$rate]))")
          .query("re-executed", "sum(rate(varve_evm_reexecutions_total{$here}[$rate]))")
          .whenBad("failed: reverts, or too little gas. refused: nonces, fees, or a full mempool."),
      lines("Mempool", COUNT)
          .shows("Transactions that wait for a block or for an earlier nonce.")
          .query("waiting", "max(varve_evm_mempool_transactions{$here})")
          .whenBad("If it stays up, a sender has skipped a nonce, or the chain cannot keep up."),
      lines("Gas", COUNT)
          .wide()
          .shows("Gas that blocks use a second.")
          .query("gas per second", "sum(rate(varve_evm_gas_total{$here}[$rate]))")
          .whenBad("If it rises without more transactions, look for the contract in the console."),
      lines("Block execution", "s")
          .wide()
          .shows("Time to execute the transactions of a block, without its commit.")
          .query(
              "p99",
              "histogram_quantile(0.99, sum by (le)"
                  + " (rate(varve_evm_block_execution_seconds_bucket{$here}[$rate])))")
          .whenBad("Other senders wait meanwhile: lower `varve.evm.block.gas-limit`."),
    };
  }

  static Panel[] rpc() {
    return new Panel[] {
      lines("JSON-RPC calls", RATE)
          .shows("Calls a second, by the kind of their method.")
          .query("{{kind}}", "sum by (kind) (rate(varve_evm_rpc_calls_total{$here}[$rate]))")
          .whenBad("A few unknown calls are normal: clients probe for optional methods."),
      lines("JSON-RPC errors", RATE)
          .shows("Calls a second that got an error. The HTTP panels count these as status 200.")
          .query(
              "{{outcome}}",
              "sum by (outcome) (rate(varve_evm_rpc_calls_total{outcome!=\"ok\",$here}[$rate]))")
          .whenBad("error: read the log. unavailable: see the state of the store."),
      lines("JSON-RPC latency", "s")
          .shows("The 99th percentile of the time of a call, by the kind of its method.")
          .query(
              "{{kind}}",
              "histogram_quantile(0.99, sum by (kind, le)"
                  + " (rate(varve_evm_rpc_duration_seconds_bucket{$here}[$rate])))")
          .whenBad("send: the disk, or long blocks. call, trace: costly contracts."),
    };
  }
}
