package io.varve.evm;

import io.varve.evm.machine.Code;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.StateChanges;
import io.varve.evm.model.StateChanges.AccountChange;
import io.varve.evm.model.Word;
import io.varve.model.Key;
import io.varve.txn.ReadView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps each account, storage slot and code to one key, so that a lookup takes one read.
 * Thread-safe.
 */
public final class FlatStateLayout {
  /** Bounds the cache of code to about 14 MB. */
  private static final int MAX_CACHED_CODES = 512;

  private final ChainKeys keys;

  /** Caches code by its hash. The code for a hash is the same at every revision. */
  private final Map<Word, Code> codes = new ConcurrentHashMap<>();

  public FlatStateLayout(Key prefix) {
    this.keys = new ChainKeys(prefix);
  }

  ChainKeys keys() {
    return keys;
  }

  /** Returns the state that {@code view} shows. It is thread-safe if the view is. */
  public WorldState state(ReadView view) {
    return new Stored(new ChainStorage(keys, view));
  }

  void write(WorldState before, StateChanges changes, ChainWriteBatch writes) {
    changes.codes().forEach((hash, code) -> writes.set(keys.code(hash), code.array()));
    changes.accounts().forEach((address, change) -> write(before, address, change, writes));
  }

  private void write(
      WorldState before, Address address, AccountChange change, ChainWriteBatch writes) {
    Account account = change.account();
    // Most calls change the slots of a contract, but not its account.
    boolean mayBeUnchanged = account == null || !change.slots().isEmpty();
    if (!mayBeUnchanged || !Objects.equals(account, before.account(address))) {
      writes.set(keys.account(address), account == null ? null : encode(account));
    }
    if (change.storageCleared() && before.hasStorage(address)) {
      writes.deleteAll(keys.storage(address));
    }
    change
        .slots()
        .forEach(
            (slot, value) ->
                writes.set(
                    keys.slot(address, slot), value.isZero() ? null : value.toMinimalBytes()));
  }

  private static byte[] encode(Account account) {
    byte[] nonce = Rlp.number(account.nonce());
    byte[] balance = Rlp.number(account.balance());
    return account.hasCode()
        ? Rlp.list(nonce, balance, Rlp.word(account.codeHash()))
        : Rlp.list(nonce, balance);
  }

  private static Account decode(Rlp item) {
    List<Rlp> fields = item.items();
    return new Account(
        fields.get(0).asLong(),
        fields.get(1).asNumber(),
        fields.size() > 2 ? fields.get(2).asWord() : Account.NO_CODE);
  }

  private final class Stored implements WorldState {
    private final ChainStorage rows;

    Stored(ChainStorage rows) {
      this.rows = rows;
    }

    @Override
    public @Nullable Account account(Address address) {
      return rows.get(keys.account(address), FlatStateLayout::decode);
    }

    @Override
    public Word slot(Address address, Word slot) {
      byte[] value = rows.get(keys.slot(address, slot));
      return value == null ? Word.ZERO : Word.of(value);
    }

    @Override
    public Code code(Word hash) {
      Code code = hash.equals(Account.NO_CODE) ? Code.EMPTY : codes.get(hash);
      if (code == null) {
        code = Code.of(hash, ChainStorage.required(rows.get(keys.code(hash))));
        if (codes.size() >= MAX_CACHED_CODES) {
          codes.clear();
        }
        if (code.bytes().length <= Code.MAX_BYTES) { // larger code was not deployed, but set
          codes.put(hash, code);
        }
      }
      return code;
    }

    @Override
    public boolean hasStorage(Address address) {
      return account(address) != null && rows.hasKeys(keys.storage(address));
    }
  }
}
