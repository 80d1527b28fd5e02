package io.varve.evm.machine;

import io.varve.evm.machine.ExecutionResult.Done;
import io.varve.evm.machine.ExecutionResult.Status;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Log;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import org.jspecify.annotations.Nullable;

/**
 * Observes one transaction, on the thread that executes it. An invalid transaction causes no calls.
 * An exception ends the execution, and propagates to the caller of the EVM.
 */
public interface Tracer {
  /** Tells whether to call {@link #beforeStep} and {@link #afterStep}, which is much slower. */
  default boolean wantsSteps() {
    return false;
  }

  /** Reports a valid transaction, before its first message. */
  default void begin(BlockContext block, Transaction transaction) {}

  /** Reports that a message begins. The message's input is valid only during this call. */
  default void enter(Message message) {}

  /** Reports an instruction before any check. The step is valid only during this call. */
  default void beforeStep(TraceStep step) {}

  /**
   * Reports that an instruction has run. A message that it sends begins afterwards.
   *
   * @param gasCost includes the gas that is passed to a call, but not to a creation
   * @param failure the reason why the instruction could not run, or null
   */
  default void afterStep(long gasCost, @Nullable Status failure) {}

  /** Reports the value that SLOAD has read or SSTORE has written. */
  default void storage(Address address, Word key, Word value) {}

  /** Reports a log, which is undone if its message or an enclosing message fails. */
  default void log(Log log) {}

  /** Reports that the innermost message has ended. */
  default void exit(Status status, long gasUsed, Data output) {}

  /** Reports the result of the transaction. */
  default void end(Done done) {}
}
