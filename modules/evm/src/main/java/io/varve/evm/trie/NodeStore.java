package io.varve.evm.trie;

import org.jspecify.annotations.Nullable;

/**
 * The stored nodes of a {@link StateTrie}, as one update reads and changes them.
 *
 * <p>The key of a node is its position in the trie, not its hash. A changed node thus becomes a new
 * version of the same key: the store keeps its history, and prune removes it without reference
 * counts. A key has at most 85 bytes. An update puts or deletes each key at most once.
 */
public interface NodeStore {

  /** Returns the node at {@code key}, or null. It need not see the changes of this update. */
  byte @Nullable [] get(byte[] key);

  /** Stores {@code node} at {@code key}. */
  void put(byte[] key, byte[] node);

  /** Removes the node at {@code key}. */
  void delete(byte[] key);

  /** Removes all nodes whose keys begin with {@code prefix}, except those that this update puts. */
  void deletePrefix(byte[] prefix);
}
