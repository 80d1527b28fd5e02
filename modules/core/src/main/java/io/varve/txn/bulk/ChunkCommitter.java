package io.varve.txn.bulk;

import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.read.Snapshot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Commits the chunks of one load. Deletes of missing keys are left out, so they create no version,
 * and a chunk that has only such deletes creates no revision. Used by one thread.
 */
final class ChunkCommitter {
  private final MvccStore store;
  private final Function<WriteSet, Supplier<Revision>> commit;

  /** The previous chunk, which may not be visible yet. All earlier chunks are visible. */
  private List<Write> before = List.of();

  /**
   * Creates a committer. {@code commit} orders writes, and returns a supplier that waits until the
   * writes are committed.
   */
  ChunkCommitter(MvccStore store, Function<WriteSet, Supplier<Revision>> commit) {
    this.store = store;
    this.commit = commit;
  }

  /**
   * Orders a chunk, in which each key occurs once, and returns a supplier that waits until the
   * chunk is committed. The caller must have waited for all chunks but the previous chunk.
   */
  Supplier<Revision> begin(List<Write> chunk) {
    List<Write> changes = changesOf(chunk);
    before = changes;
    return changes.isEmpty() ? store::visible : commit.apply(WriteSet.of(changes));
  }

  private List<Write> changesOf(List<Write> chunk) {
    if (chunk.stream().noneMatch(write -> write.value() == null)) {
      return chunk;
    }
    Set<Key> beingPut = new HashSet<>();
    before.stream().filter(write -> write.value() != null).map(Write::key).forEach(beingPut::add);
    List<Write> changes = new ArrayList<>(chunk);
    try (Snapshot newest = store.snapshot()) {
      changes.removeIf(
          write ->
              write.value() == null
                  && !beingPut.contains(write.key())
                  && newest.get(write.key()) == null);
    }
    return changes;
  }
}
