package io.varve.evm.block;

import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.Evm;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.machine.Tracer;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.Address;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * A transaction with the state and the block in which it runs. Running the execution changes no
 * state.
 *
 * @param checkDeadline see {@link Evm.Options}
 */
public record Execution(
    WorldState state,
    BlockContext block,
    Transaction transaction,
    Address sender,
    Evm.Mode mode,
    Runnable checkDeadline) {

  /** Returns the execution of a transaction in its block. */
  public static Execution of(
      WorldState state, BlockContext block, SignedTransaction signed, Runnable checkDeadline) {
    return new Execution(
        state, block, signed.transaction(), signed.sender(), Evm.Mode.of(signed), checkDeadline);
  }

  /** Returns the same transaction on another state. */
  public Execution on(WorldState other) {
    return new Execution(other, block, transaction, sender, mode, checkDeadline);
  }

  /**
   * Runs the transaction. Exceptions from the state, the tracer and the deadline check propagate to
   * the caller.
   */
  public ExecutionResult run(@Nullable Tracer tracer) {
    checkDeadline.run();
    return Evm.execute(
        state, block, transaction, sender, new Evm.Options(mode, tracer, checkDeadline));
  }
}
