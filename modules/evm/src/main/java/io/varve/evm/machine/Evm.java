package io.varve.evm.machine;

import io.varve.evm.crypto.MissingLibraryException;
import io.varve.evm.machine.ExecutionResult.Invalid;
import io.varve.evm.model.Address;
import io.varve.evm.model.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Executes Ethereum transactions. It has no state of its own, is thread-safe, and needs little of
 * the thread's stack at any depth of calls.
 *
 * <p>The machine does not pay the tip, and reads the coinbase only if the transaction names it.
 * Otherwise all transactions of a block would conflict. The caller adds {@link
 * ExecutionResult.Done#tip}.
 *
 * <p>A transaction holds at most about 2 bytes of heap for each unit of gas, by filling transient
 * storage, or 1.2 by the jump destinations of the code that it calls. Memory can be cheaper, but
 * grows only with the square root of the gas: up to 25 MB for 10 million, and 65 MB for 60 million.
 * Stored code adds up to 8 MiB, and that of the waiting calls.
 */
public final class Evm {
  private Evm() {}

  /**
   * The ways to execute a transaction.
   *
   * @param simulated whether to run as {@code eth_call} does: any nonce and any gas limit are
   *     accepted, the sender may be a contract, and a fee cap of zero waives that fee
   * @param checkDeadline runs about every 50,000 gas, and ends the execution by throwing
   */
  public record Options(boolean simulated, @Nullable Tracer tracer, Runnable checkDeadline) {
    /** The options for a transaction in a block: all checks, no tracer, and no deadline. */
    public static final Options DEFAULTS = new Options(false, null, () -> {});
  }

  /**
   * Executes a transaction of {@code sender}, and returns its changes without applying them.
   * Exceptions of the state, the tracer and the deadline check pass through.
   */
  public static ExecutionResult execute(
      WorldState state,
      BlockContext block,
      Transaction transaction,
      Address sender,
      Options options) {
    var validation = new TransactionValidator(block, transaction, options.simulated());
    var world = new JournaledState(state, block);
    MutableAccount account = world.account(sender);
    validation.checkWithoutState();
    validation.checkSender(world, account);
    if (!validation.faults().isEmpty()) {
      return validation.faults().getFirst();
    }
    try {
      return new StateTransition(world, block, transaction, account)
          .apply(validation.intrinsicGas, options);
    } catch (MissingLibraryException e) {
      // A failed call would be a wrong result, which the contract could act on.
      return ExecutionResult.Reason.PRECOMPILE_UNAVAILABLE.because(String.valueOf(e.getMessage()));
    }
  }

  /** Runs the checks that need no state, and returns null if the transaction passes them. */
  public static @Nullable Invalid check(BlockContext block, Transaction transaction) {
    var validation = new TransactionValidator(block, transaction, false);
    validation.checkWithoutState();
    return validation.faults().isEmpty() ? null : validation.faults().getFirst();
  }
}
