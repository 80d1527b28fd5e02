package io.varve.bench.evm;

import io.varve.evm.machine.Code;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.StateChanges;
import io.varve.evm.model.Word;
import io.varve.evm.trie.NodeStore;
import io.varve.evm.trie.StateTrie;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import io.varve.txn.ReadView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state as Merkle-Patricia tries alone, for one block. It reads each node from the store only
 * once, and collects the writes of an update. Not thread-safe.
 */
final class TrieState implements WorldState, NodeStore {
  private static final byte[] PREFIX = Key.of("evm/main/m").array();

  private final ReadView view;
  private final WorldState codes;
  private final Map<Key, Entry> read = new HashMap<>();
  private final List<Write> writes = new ArrayList<>();
  private final List<KeyRange> deletedRanges = new ArrayList<>();

  /** Code is no part of a trie: it comes from {@code codes}. */
  TrieState(ReadView view, WorldState codes) {
    this.view = view;
    this.codes = codes;
  }

  /** Returns the writes of the nodes that {@code changes} affect, together with {@code others}. */
  WriteSet writes(StateChanges changes, WriteSet others) {
    if (!changes.accounts().isEmpty()) {
      StateTrie.update(this, changes);
    }
    writes.addAll(others.writes());
    deletedRanges.addAll(others.deletedRanges());
    return new WriteSet(deletedRanges, writes, Set.of());
  }

  @Override
  public @Nullable Account account(Address address) {
    Account account = StateTrie.prove(this::get, address, List.of()).account();
    return account.isEmpty() ? null : account;
  }

  @Override
  public Word slot(Address address, Word slot) {
    return StateTrie.proveSlot(this::get, address, slot).value();
  }

  @Override
  public Code code(Word hash) {
    return codes.code(hash);
  }

  @Override
  public boolean hasStorage(Address address) {
    return !StateTrie.proveSlot(this::get, address, Word.ZERO).nodes().isEmpty();
  }

  @Override
  public byte @Nullable [] get(byte[] path) {
    Entry entry = read.computeIfAbsent(key(path), view::get);
    return entry == null ? null : entry.value().array();
  }

  @Override
  public void put(byte[] path, byte[] node) {
    writes.add(new Write(key(path), Value.wrap(node, null)));
  }

  @Override
  public void delete(byte[] path) {
    writes.add(new Write(key(path), null));
  }

  @Override
  public void deletePrefix(byte[] path) {
    deletedRanges.add(KeyRange.prefix(key(path)));
  }

  private static Key key(byte[] path) {
    return Key.wrap(ByteBuffer.allocate(PREFIX.length + path.length).put(PREFIX).put(path).array());
  }
}
