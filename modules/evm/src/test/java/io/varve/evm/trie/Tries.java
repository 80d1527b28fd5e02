package io.varve.evm.trie;

import io.varve.evm.model.Data;
import io.varve.evm.model.Word;
import java.util.Map;

/** Builds tries in memory. */
public final class Tries {
  private Tries() {}

  /**
   * Returns the root hash of {@code entries}. Keys are not hashed; an entry with an empty value is
   * ignored.
   */
  public static Word root(Map<Data, Data> entries) {
    Trie trie = Trie.empty();
    entries.forEach((key, value) -> trie.put(key.array(), value));
    return trie.commit((_, _) -> {}, _ -> {});
  }
}
