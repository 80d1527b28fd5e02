package io.varve.evm.machine;

import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.StateChanges.AccountChange;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An account as a running transaction sees it. The account is read from the state on first use, so
 * a transaction does not depend on an account that it has only marked as warm. Every change is
 * recorded in the journal.
 */
final class MutableAccount {
  /** The facts that a transaction notes about an account. */
  enum Flag {
    /** The account was accessed, so further access is cheap (EIP-2929). */
    WARM,
    /** The account is deleted at the end of the transaction if it is empty (EIP-161). */
    TOUCHED,
    /** The transaction created the account, so the account can destroy itself (EIP-6780). */
    CREATED,
    DESTROYED
  }

  private static final Address RIPEMD_160 = Address.of(3);

  final Address address;
  private final WorldState state;
  private final Journal journal;
  private final Map<Word, Slot> slots = new HashMap<>();
  private final Map<Word, Word> transientSlots = new HashMap<>();
  private final Set<Flag> flags = EnumSet.noneOf(Flag.class);

  /** The account before the transaction, if it exists and has been read. */
  private @Nullable Account original;

  private @Nullable Account current;

  MutableAccount(Address address, WorldState state, Journal journal, boolean alwaysWarm) {
    this.address = address;
    this.state = state;
    this.journal = journal;
    if (alwaysWarm) {
      flags.add(Flag.WARM);
    }
  }

  /** Returns the current nonce, balance and code hash. An account that does not exist is empty. */
  Account get() {
    if (current == null) {
      original = state.account(address);
      current = original == null ? Account.EMPTY : original;
    }
    return current;
  }

  /** Whether the state contains the account, even as an empty account, or will contain it. */
  boolean exists() {
    return !get().isEmpty() || original != null;
  }

  boolean is(Flag flag) {
    return flags.contains(flag);
  }

  /** Sets a flag, and returns whether the flag was clear before. */
  boolean mark(Flag flag) {
    boolean added = flags.add(flag);
    if (added) {
      journal.add(() -> flags.remove(flag));
    }
    return added;
  }

  /** Makes the account warm, and returns the price of this access. */
  long access() {
    return mark(Flag.WARM) ? GasCosts.COLD_ACCOUNT : GasCosts.WARM_ACCESS;
  }

  void incrementNonce() {
    set(new Account(get().nonce() + 1, get().balance(), get().codeHash()));
  }

  void setCodeHash(Word hash) {
    set(new Account(get().nonce(), get().balance(), hash));
  }

  /** Adds to the balance modulo 2^256, and touches the account even if {@code wei} is zero. */
  void credit(BigInteger wei) {
    if (address.equals(RIPEMD_160)) {
      // A failure does not undo this one touch: Yellow Paper, appendix K.
      flags.add(Flag.TOUCHED);
    }
    mark(Flag.TOUCHED);
    if (wei.signum() != 0) {
      BigInteger sum = get().balance().add(wei);
      set(
          new Account(
              get().nonce(), sum.bitLength() > 256 ? sum.clearBit(256) : sum, get().codeHash()));
    }
  }

  /** Subtracts from the balance, which the caller has checked. */
  void debit(BigInteger wei) {
    if (wei.signum() != 0) {
      set(new Account(get().nonce(), get().balance().subtract(wei), get().codeHash()));
    }
  }

  private void set(Account next) {
    Account previous = get();
    journal.add(() -> current = previous);
    current = next;
  }

  /** Tells whether a creation at this address must fail (EIP-684, EIP-7610). */
  boolean isOccupied() {
    return get().nonce() != 0 || get().hasCode() || (original != null && state.hasStorage(address));
  }

  Slot slot(Word key) {
    return slots.computeIfAbsent(key, Slot::new);
  }

  Word transientSlot(Word key) {
    return transientSlots.getOrDefault(key, Word.ZERO);
  }

  void setTransientSlot(Word key, Word value) {
    Word previous = transientSlots.put(key, value);
    journal.add(
        previous == null
            ? () -> transientSlots.remove(key)
            : () -> transientSlots.put(key, previous));
  }

  /** Tells whether the account has code that it did not have before the transaction. */
  boolean hasNewCode() {
    return get().hasCode() && (original == null || !original.codeHash().equals(get().codeHash()));
  }

  /** Returns the difference from the state before the transaction, or null if there is none. */
  @Nullable AccountChange change(boolean keepIfEmpty) {
    if (is(Flag.DESTROYED) || (is(Flag.TOUCHED) && get().isEmpty() && !keepIfEmpty)) {
      return original == null ? null : new AccountChange(null, true, Map.of());
    }
    if (current == null) {
      return null;
    }
    Map<Word, Word> written = new HashMap<>();
    for (Slot slot : slots.values()) {
      if (slot.value != null && !slot.value.equals(slot.original())) {
        written.put(slot.key, slot.value);
      }
    }
    boolean same = written.isEmpty() && current.equals(original == null ? Account.EMPTY : original);
    return same ? null : new AccountChange(current, false, written);
  }

  /** A storage slot of the account, which is read on first use. */
  final class Slot {
    private final Word key;
    private boolean warm;
    private @Nullable Word stored;

    /** The value that the transaction has written, if any. */
    private @Nullable Word value;

    private Slot(Word key) {
      this.key = key;
    }

    /** Makes the slot warm, and tells whether it was cold. */
    boolean warmUp() {
      if (warm) {
        return false;
      }
      warm = true;
      journal.add(() -> warm = false);
      return true;
    }

    /** Returns the value before the transaction. */
    Word original() {
      if (stored == null) {
        stored = is(Flag.CREATED) ? Word.ZERO : state.slot(address, key);
      }
      return stored;
    }

    Word read() {
      return value == null ? original() : value;
    }

    void write(Word next) {
      Word previous = value;
      journal.add(() -> value = previous);
      value = next;
    }
  }
}
