package io.varve.evm;

import io.varve.evm.machine.BlockContext;
import io.varve.evm.model.Fork;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of threads that run contracts, so that they fit in the heap. Gas limits the
 * memory of one execution, so the number of threads limits the memory of all executions. Calls may
 * use a quarter of the heap, and the transactions of a block may use another quarter.
 *
 * @param gasCap the maximum gas of one call
 * @param maxResponseBytes the maximum size of a response, which also limits a trace
 */
public record EvmMemoryBudget(
    long heapBytes, Fork fork, long blockGasLimit, long gasCap, long maxResponseBytes) {
  private static final Logger log = LoggerFactory.getLogger(EvmMemoryBudget.class);

  /**
   * The most heap that a contract can allocate per unit of gas, as measured with a loop of TSTORE.
   */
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
