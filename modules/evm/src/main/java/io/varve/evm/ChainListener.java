package io.varve.evm;

import io.varve.evm.model.BlockHeader;

/** Receives the events of a chain. Its methods must be fast and thread-safe, and must not throw. */
public interface ChainListener {
  ChainListener NONE = new ChainListener() {};

  /**
   * Reports a block whose commit was ordered.
   *
   * @param failed the number of transactions that reverted or halted
   * @param reexecuted the number of transactions that ran again because an earlier transaction
   *     changed data that they had read
   */
  default void blockCommitted(
      BlockHeader header, int transactions, int failed, int reexecuted, long executionNanos) {}

  /** Reports a transaction that was not accepted. */
  default void refused() {}
}
