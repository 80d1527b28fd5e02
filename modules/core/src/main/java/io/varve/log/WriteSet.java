package io.varve.log;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.RevisionKey;
import java.util.List;
import java.util.Set;

/**
 * The changes of a commit. Immutable.
 *
 * @param deletedRanges ranges whose keys are deleted, except the keys that are written
 * @param writes keys that are put or deleted, each once
 * @param appended the pending keys of the last writes, which the commit replaces; see {@link
 *     RevisionKey}
 */
public record WriteSet(List<KeyRange> deletedRanges, List<Write> writes, Set<Key> appended) {
  public static final WriteSet NONE = of(List.of());

  public WriteSet {
    deletedRanges = List.copyOf(deletedRanges);
    writes = List.copyOf(writes);
    appended = Set.copyOf(appended);
  }

  /** Puts and deletes of single keys. */
  public static WriteSet of(List<Write> writes) {
    return new WriteSet(List.of(), writes, Set.of());
  }

  public boolean isEmpty() {
    return writes.isEmpty() && deletedRanges.isEmpty();
  }

  /** Whether this set writes or deletes a key that begins with {@code prefix}. */
  public boolean touches(Key prefix) {
    return writes.stream().anyMatch(write -> write.key().startsWith(prefix))
        || deletedRanges.stream().anyMatch(KeyRange.prefix(prefix)::overlaps);
  }

  public long bytes() {
    long bytes = 0;
    for (int i = 0; i < writes.size(); i++) {
      bytes += writes.get(i).bytes();
    }
    return bytes;
  }
}
