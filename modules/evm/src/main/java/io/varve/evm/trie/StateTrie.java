package io.varve.evm.trie;

import static io.varve.evm.model.BlockHeader.EMPTY_ROOT;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.varve.evm.crypto.Keccak;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.StateChanges;
import io.varve.evm.model.StateChanges.AccountChange;
import io.varve.evm.model.Word;
import io.varve.evm.trie.AccountProof.SlotProof;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Ethereum's world state as stored tries: one trie of all accounts, and one trie for the storage of
 * each account (Yellow Paper, section 4.1). The class has no state of its own. The keys of the
 * nodes are:
 *
 * <pre>
 * | 'a' | path |                        the trie of accounts
 * | 's' | address (20 bytes) | path |   the storage of an account
 * </pre>
 *
 * A path has one lowercase hexadecimal ASCII digit for each nibble from the root to the node.
 */
public final class StateTrie {

  private static final byte[] ACCOUNTS = {'a'};
  private static final byte[] STORAGE = {'s'};

  private StateTrie() {}

  /**
   * Applies {@code changes} to the tries in {@code nodes}, and returns the new state root. Reads
   * and writes only the nodes on or next to the path to a changed key, and each of these nodes only
   * once.
   *
   * @throws IllegalStateException if a node is missing
   */
  public static Word update(NodeStore nodes, StateChanges changes) {
    Map<String, byte[]> read = new HashMap<>();
    Trie accounts =
        new Trie(path -> read.computeIfAbsent(path, _ -> nodes.get(key(ACCOUNTS, path))));
    changes.accounts().forEach((address, change) -> update(nodes, accounts, address, change));
    return commit(accounts, nodes, ACCOUNTS);
  }

  private static void update(
      NodeStore nodes, Trie accounts, Address address, AccountChange change) {
    byte[] key = Keccak.hash(address.toBytes());
    byte[] owner = concat(STORAGE, address.toBytes());
    Account account = change.account();
    Word storageRoot = Entry.decode(accounts.get(key)).storageRoot();
    if ((account == null || change.storageCleared()) && !storageRoot.equals(EMPTY_ROOT)) {
      nodes.deletePrefix(owner);
      storageRoot = EMPTY_ROOT;
    }
    if (account != null && !change.slots().isEmpty()) {
      Trie storage =
          storageRoot.equals(EMPTY_ROOT)
              ? Trie.empty()
              : new Trie(path -> nodes.get(key(owner, path)));
      change
          .slots()
          .forEach((slot, value) -> storage.put(Keccak.hash(slot.toBytes()), encode(value)));
      storageRoot = commit(storage, nodes, owner);
    }
    accounts.put(key, account == null ? Data.EMPTY : new Entry(account, storageRoot).encode());
  }

  /**
   * Proves the account at {@code address} and its {@code slots}, whether they exist or not.
   *
   * @param nodes returns the node at a key, or null
   * @throws IllegalStateException if a node is missing
   */
  public static AccountProof prove(
      Function<byte[], byte @Nullable []> nodes, Address address, List<Word> slots) {
    Found account = find(nodes, ACCOUNTS, address.toBytes());
    Entry entry = Entry.decode(account.value());
    List<SlotProof> proofs = slots.stream().map(slot -> proveSlot(nodes, address, slot)).toList();
    return new AccountProof(address, entry.account(), entry.storageRoot(), account.way(), proofs);
  }

  /** Proves one slot against the storage root of its account; otherwise like {@link #prove}. */
  public static SlotProof proveSlot(
      Function<byte[], byte @Nullable []> nodes, Address address, Word slot) {
    Found found = find(nodes, concat(STORAGE, address.toBytes()), slot.toBytes());
    return new SlotProof(slot, decode(found.value()), found.way());
  }

  private static Found find(Function<byte[], byte @Nullable []> nodes, byte[] owner, byte[] name) {
    List<Data> way = new ArrayList<>();
    Trie trie =
        new Trie(
            path -> {
              byte[] node = nodes.apply(key(owner, path));
              if (node != null) {
                way.add(Data.wrap(node));
              }
              return node;
            });
    Data value = trie.get(Keccak.hash(name));
    return new Found(value, List.copyOf(way));
  }

  private static Word commit(Trie trie, NodeStore nodes, byte[] owner) {
    return trie.commit(
        (path, node) -> nodes.put(key(owner, path), node), path -> nodes.delete(key(owner, path)));
  }

  private static Data encode(Word value) {
    return value.isZero() ? Data.EMPTY : Data.wrap(Rlp.bytes(value.toMinimalBytes()));
  }

  private static Word decode(Data value) {
    return value.length() == 0 ? Word.ZERO : Word.of(Rlp.decode(value.array()).asBytes());
  }

  private static byte[] key(byte[] owner, String path) {
    return concat(owner, path.getBytes(US_ASCII));
  }

  private static byte[] concat(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  private record Found(Data value, List<Data> way) {}

  /** A value in the trie of accounts. */
  private record Entry(Account account, Word storageRoot) {

    static Entry decode(Data value) {
      if (value.length() == 0) {
        return new Entry(Account.EMPTY, EMPTY_ROOT);
      }
      List<Rlp> items = Rlp.decode(value.array()).items();
      return new Entry(
          new Account(items.get(0).asLong(), items.get(1).asNumber(), items.get(3).asWord()),
          items.get(2).asWord());
    }

    Data encode() {
      return Data.wrap(
          Rlp.list(
              Rlp.number(account.nonce()),
              Rlp.number(account.balance()),
              Rlp.bytes(storageRoot.toBytes()),
              Rlp.bytes(account.codeHash().toBytes())));
    }
  }
}
