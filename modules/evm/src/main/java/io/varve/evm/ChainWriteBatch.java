package io.varve.evm;

import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Collects the writes of one commit. The last write of a key takes effect. Not thread-safe. */
final class ChainWriteBatch {
  private final Map<Key, Write> writes = new LinkedHashMap<>();
  private final List<KeyRange> deletedRanges = new ArrayList<>();

  /** Writes a value, or deletes the key if {@code value} is null. */
  void set(Key key, byte @Nullable [] value) {
    writes.put(key, new Write(key, value == null ? null : Value.wrap(value, null)));
  }

  /** Deletes the keys with this prefix, except the keys that the commit writes. */
  void deleteAll(Key prefix) {
    deletedRanges.add(KeyRange.prefix(prefix));
  }

  WriteSet toWriteSet() {
    return new WriteSet(deletedRanges, List.copyOf(writes.values()), Set.of());
  }
}
