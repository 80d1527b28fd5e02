package io.varve.evm;

import io.varve.evm.machine.BlockContext;
import io.varve.evm.model.Fork;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fits running contracts into the heap. Gas bounds the memory of one execution, so the number of
 * threads bounds that of all. Calls get a quarter of the heap, and so do the transactions of a
 * block.
 *
 * @param gasCap the most gas of one call
 * @param maxResponseBytes the largest response, which bounds a trace
 */
public record EvmMemoryBudget(
    long heapBytes, Fork fork, long blockGasLimit, long gasCap, long maxResponseBytes) {
  private static final Logger log = LoggerFactory.getLogger(EvmMemoryBudget.class);

  /** The most heap that a unit of gas buys, which it does in a loop of TSTORE; measured. */
  private static final long BYTES_PER_GAS = 2;

  /** Returns how many of the {@code wanted} threads may run the transactions of a block. */
  public int blockThreads(int wanted) {
    return threads(BYTES_PER_GAS * transactionGas(), wanted);
  }

  /** Returns how many of the {@code wanted} threads may run calls, each with a trace. */
  public int callThreads(int wanted) {
    long gas = Math.max(gasCap, transactionGas());
    return threads(BYTES_PER_GAS * gas + maxResponseBytes, wanted);
  }

  private long transactionGas() {
    return fork.isAtLeast(Fork.OSAKA)
        ? Math.min(blockGasLimit, BlockContext.TRANSACTION_GAS_CAP)
        : blockGasLimit;
  }

  private int threads(long eachBytes, int wanted) {
    long fitting = heapBytes / 4 / eachBytes;
    if (fitting == 0) {
      log.warn(
          "A malicious contract can take {} MB of the heap of {} MB. Lower"
              + " varve.evm.block.gas-limit, or raise -Xmx.",
          eachBytes >> 20,
          heapBytes >> 20);
    }
    return Math.clamp(fitting, 1, wanted);
  }
}
