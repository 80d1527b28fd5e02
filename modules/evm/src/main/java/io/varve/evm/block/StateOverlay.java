package io.varve.evm.block;

import io.varve.evm.machine.Code;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.StateChanges;
import io.varve.evm.model.StateChanges.AccountChange;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A state overlaid with the changes of some transactions. The overlay keeps only the last value of
 * a slot, so a block writes each slot once.
 *
 * <p>One thread applies changes. Other threads may read at the same time, and may then see a
 * partial change, which a {@link ReadSet} detects.
 */
public final class StateOverlay implements WorldState {
  private final WorldState base;
  private final Map<Address, AccountChange> accounts = new ConcurrentHashMap<>();
  private final Map<Word, Code> codes = new ConcurrentHashMap<>();

  public StateOverlay(WorldState base) {
    this.base = base;
  }

  @Override
  public @Nullable Account account(Address address) {
    AccountChange change = accounts.get(address);
    return change == null ? base.account(address) : change.account();
  }

  public Account accountOrEmpty(Address address) {
    return Objects.requireNonNullElse(account(address), Account.EMPTY);
  }

  @Override
  public Word slot(Address address, Word slot) {
    Word value = changedSlot(address, slot);
    return value == null ? base.slot(address, slot) : value;
  }

  @Override
  public Code code(Word hash) {
    Code code = codes.get(hash);
    return code == null ? base.code(hash) : code;
  }

  /**
   * Whether an account has storage. A stored slot counts even if it has since been set to zero.
   * This is safe because only code can clear a slot, and the EVM asks only about accounts that have
   * never had code.
   */
  @Override
  public boolean hasStorage(Address address) {
    AccountChange change = accounts.get(address);
    if (change == null) {
      return base.hasStorage(address);
    }
    return !change.slots().values().stream().allMatch(Word::isZero)
        || (!change.storageCleared() && base.hasStorage(address));
  }

  boolean isChanged(Address address) {
    return accounts.containsKey(address);
  }

  /** Returns the changed value of a slot, or null if no change has written the slot. */
  @Nullable Word changedSlot(Address address, Word slot) {
    AccountChange change = accounts.get(address);
    if (change == null) {
      return null;
    }
    Word value = change.slots().get(slot);
    return value == null && change.storageCleared() ? Word.ZERO : value;
  }

  /** Applies the changes of a transaction, and pays its tip. */
  public void apply(ExecutionResult.Done done, Address coinbase) {
    apply(done.changes());
    credit(coinbase, done.tip());
  }

  public void apply(StateChanges changes) {
    changes.codes().forEach((hash, code) -> add(Code.of(hash, code.array())));
    changes.accounts().forEach(this::apply);
  }

  public void apply(Address address, AccountChange change) {
    boolean clears = change.storageCleared() || change.account() == null;
    AccountChange earlier = clears ? null : accounts.get(address);
    Map<Word, Word> slots = earlier == null ? new ConcurrentHashMap<>() : earlier.slots();
    change.slots().forEach(slots::put);
    accounts.put(
        address,
        new AccountChange(
            change.account(), earlier == null ? clears : earlier.storageCleared(), slots));
  }

  public void add(Code code) {
    codes.put(code.hash(), code);
  }

  /** Adds to a balance, modulo 2^256. */
  public void credit(Address address, BigInteger wei) {
    if (wei.signum() > 0) {
      Account before = accountOrEmpty(address);
      Account after =
          new Account(before.nonce(), before.balance().add(wei).clearBit(256), before.codeHash());
      apply(address, new AccountChange(after, false, Map.of()));
    }
  }

  /** Returns all changes combined. No further changes may be applied afterwards. */
  public StateChanges changes() {
    Map<Word, Data> bytes = new HashMap<>();
    codes.forEach((hash, code) -> bytes.put(hash, Data.wrap(code.bytes())));
    return new StateChanges(accounts, bytes);
  }
}
