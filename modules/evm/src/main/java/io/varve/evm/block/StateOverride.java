package io.varve.evm.block;

import io.varve.evm.machine.Code;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.StateChanges.AccountChange;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Changes to an account that are made without a transaction, for example for a simulated call. A
 * null field is not changed.
 *
 * @param replacesStorage whether all slots other than {@code slots} are zero
 */
public record StateOverride(
    @Nullable Long nonce,
    @Nullable BigInteger balance,
    @Nullable Data code,
    boolean replacesStorage,
    Map<Word, Word> slots) {
  /** Returns an override that changes only the balance, in wei. */
  public static StateOverride ofBalance(BigInteger balance) {
    return new StateOverride(null, balance, null, false, Map.of());
  }

  /** Returns the code and the nonce of a contract that was just deployed (EIP-161). */
  public static StateOverride ofContract(Data code) {
    return new StateOverride(1L, null, code, false, Map.of());
  }

  /** Returns an override that changes only one slot. */
  public static StateOverride ofSlot(Word slot, Word value) {
    return new StateOverride(null, null, null, false, Map.of(slot, value));
  }

  /** Changes the account at {@code address}. */
  public void applyTo(StateOverlay state, Address address) {
    Account before = state.accountOrEmpty(address);
    Word codeHash = before.codeHash();
    if (code != null) {
      Code overridden = Code.of(code.array());
      state.add(overridden);
      codeHash = overridden.hash();
    }
    Account after =
        new Account(
            nonce == null ? before.nonce() : nonce,
            balance == null ? before.balance() : balance,
            codeHash);
    state.apply(address, new AccountChange(after, replacesStorage, slots));
  }
}
