package io.varve.evm.machine;

import io.varve.evm.crypto.MissingLibraryException;
import io.varve.evm.machine.ExecutionResult.Invalid;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.StateChanges;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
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
 * storage, or 1.2 by the jump destinations of the code that it calls. EVM memory can cost less gas
 * per byte, but grows only with the square root of the gas: up to 25 MB for 10 million, and 65 MB
 * for 60 million. Cached code adds up to 8 MiB, plus the code of the calls that are waiting.
 */
public final class Evm {
  private static final Address SYSTEM = Address.parse("ff".repeat(Address.BYTES - 1) + "fe");
  private static final long SYSTEM_CALL_GAS = 30_000_000;

  private Evm() {}

  /** The checks that a transaction must pass. */
  public enum Mode {
    /** All checks. */
    SIGNED,
    /** All checks, but the sender may be a contract. */
    IMPERSONATED,
    /**
     * The checks of {@code eth_call}: any nonce and any gas limit are accepted, the sender may be a
     * contract, and a fee whose cap is zero is not charged.
     */
    SIMULATED;

    /** Returns the mode of a transaction in a block. */
    public static Mode of(SignedTransaction signed) {
      return signed.isImpersonated() ? IMPERSONATED : SIGNED;
    }
  }

  /**
   * The options for executing a transaction.
   *
   * @param checkDeadline runs about every 50,000 gas, and ends the execution by throwing
   */
  public record Options(Mode mode, @Nullable Tracer tracer, Runnable checkDeadline) {
    /** All checks, no tracer, and no deadline. */
    public static final Options DEFAULTS = new Options(Mode.SIGNED, null, () -> {});
  }

  /**
   * Executes a transaction of {@code sender}, and returns its changes without applying them.
   * Exceptions of the state, the tracer and the deadline check propagate to the caller.
   */
  public static ExecutionResult execute(
      WorldState state,
      BlockContext block,
      Transaction transaction,
      Address sender,
      Options options) {
    var validation = new TransactionValidator(block, transaction, options.mode());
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

  /**
   * Calls a contract as the protocol does, without a transaction and without fees (EIP-4788).
   * Returns the call's changes without applying them; a failed call has no changes.
   */
  public static StateChanges systemCall(
      WorldState state, BlockContext block, Address contract, Data input) {
    var world = new JournaledState(state, block);
    var environment = new ExecutionEnvironment(block, SYSTEM, BigInteger.ZERO, List.of());
    var message =
        new Message(
            Message.Kind.CALL,
            SYSTEM,
            contract,
            contract,
            Word.ZERO,
            ByteSlice.of(input.array()),
            SYSTEM_CALL_GAS,
            0,
            false);
    try {
      var _ = new CallStack(world, environment, Options.DEFAULTS).run(message);
      return world.changes(false);
    } catch (MissingLibraryException _) {
      return new StateChanges(Map.of(), Map.of());
    }
  }

  /** Runs the checks that need no state, and returns null if the transaction passes them. */
  public static @Nullable Invalid check(BlockContext block, Transaction transaction) {
    var validation = new TransactionValidator(block, transaction, Mode.SIGNED);
    validation.checkWithoutState();
    return validation.faults().isEmpty() ? null : validation.faults().getFirst();
  }
}
