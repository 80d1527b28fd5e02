package io.varve.evm.machine;

import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Word;
import org.jspecify.annotations.Nullable;

/**
 * The state before a transaction. The machine reads it on the calling thread, only where needed,
 * and each account and slot at most once. Exceptions propagate to the caller of the machine.
 */
public interface WorldState {
  /** Returns the account, or null if it does not exist. */
  @Nullable Account account(Address address);

  /** Returns the value of a storage slot, which is zero if it was never written. */
  Word slot(Address address, Word key);

  /** Returns the code with the code hash of an account that has code. */
  Code code(Word hash);

  /**
   * Whether any slot of the account is not zero. If so, no contract can be created at that address.
   */
  boolean hasStorage(Address address);
}
