package io.varve.evm;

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
 * The overrides of an account for a simulated call. A null field stays as it is.
 *
 * @param replacesStorage whether all slots other than {@code slots} are zero
 */
public record StateOverride(
    @Nullable Long nonce,
    @Nullable BigInteger balance,
    @Nullable Data code,
    boolean replacesStorage,
    Map<Word, Word> slots) {
  void applyTo(StateOverlay state, Address address) {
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
