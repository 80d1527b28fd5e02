package io.varve.evm.machine;

import static java.util.Objects.requireNonNull;

import io.varve.evm.crypto.Keccak;
import io.varve.evm.machine.ExecutionResult.Done;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.StateChanges.AccountChange;
import io.varve.evm.model.Word;
import io.varve.evm.trie.Tries;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A state in maps. Several threads may read it while none changes it. */
public final class MemoryState implements WorldState {
  private final Map<Address, Account> accounts = new HashMap<>();
  private final Map<Address, Map<Word, Word>> storage = new HashMap<>();
  private final Map<Word, Code> codes = new HashMap<>();

  @Override
  public @Nullable Account account(Address address) {
    return accounts.get(address);
  }

  @Override
  public Word slot(Address address, Word key) {
    return slots(address).getOrDefault(key, Word.ZERO);
  }

  @Override
  public Code code(Word hash) {
    return requireNonNull(codes.get(hash));
  }

  @Override
  public boolean hasStorage(Address address) {
    return !slots(address).isEmpty();
  }

  /** Creates or replaces an account, and keeps its storage. */
  public void put(Address address, long nonce, BigInteger balance, byte[] bytecode) {
    Code code = Code.of(bytecode);
    codes.put(code.hash(), code);
    accounts.put(address, new Account(nonce, balance, code.hash()));
  }

  /** Writes a slot. Zero deletes it. */
  public void putSlot(Address address, Word key, Word value) {
    storage
        .computeIfAbsent(address, _ -> new HashMap<>())
        .compute(key, (_, _) -> value.isZero() ? null : value);
  }

  /** Applies the changes of a transaction, and pays its tip, which touches the coinbase. */
  public void apply(Done done, Address coinbase) {
    done.changes().codes().forEach((hash, code) -> codes.put(hash, Code.of(hash, code.array())));
    done.changes().accounts().forEach(this::apply);
    Account before = accounts.getOrDefault(coinbase, Account.EMPTY);
    var paid = new Account(before.nonce(), before.balance().add(done.tip()), before.codeHash());
    apply(coinbase, new AccountChange(paid.isEmpty() ? null : paid, paid.isEmpty(), Map.of()));
  }

  private void apply(Address address, AccountChange change) {
    accounts.compute(address, (_, _) -> change.account());
    if (change.storageCleared()) {
      storage.remove(address);
    }
    change.slots().forEach((key, value) -> putSlot(address, key, value));
  }

  /** Returns the sum of all balances. */
  public BigInteger totalWei() {
    return accounts.values().stream()
        .map(Account::balance)
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Returns the state root, computed from scratch. */
  public Word root() {
    Map<Data, Data> leaves = new HashMap<>();
    accounts.forEach(
        (address, account) -> leaves.put(hashed(address.toBytes()), leaf(address, account)));
    return Tries.root(leaves);
  }

  private Data leaf(Address address, Account account) {
    Map<Data, Data> leaves = new HashMap<>();
    slots(address)
        .forEach(
            (key, value) ->
                leaves.put(hashed(key.toBytes()), Data.wrap(Rlp.bytes(value.toMinimalBytes()))));
    return Data.wrap(
        Rlp.list(
            Rlp.number(account.nonce()),
            Rlp.number(account.balance()),
            Rlp.word(Tries.root(leaves)),
            Rlp.word(account.codeHash())));
  }

  private Map<Word, Word> slots(Address address) {
    return storage.getOrDefault(address, Map.of());
  }

  private static Data hashed(byte[] key) {
    return Data.wrap(Keccak.hash(key));
  }
}
