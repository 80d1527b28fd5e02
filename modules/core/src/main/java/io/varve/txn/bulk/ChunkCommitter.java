package io.varve.txn.bulk;

import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.log.packed.WriteMap;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.read.Snapshot;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Commits the chunks of one load. Deletes of missing keys are left out, so they create no version,
 * and a chunk that has only such deletes creates no revision. Used by one thread.
 */
public final class ChunkCommitter {
  private final MvccStore store;
  private final Function<WriteSet, Supplier<Revision>> commit;

  /** The previous chunk, which may not be visible yet. All earlier chunks are visible. */
  private WriteMap before = new WriteMap();

  /**
   * Creates a committer. {@code commit} orders writes, and returns a supplier that waits until the
   * writes are committed.
   */
  public ChunkCommitter(MvccStore store, Function<WriteSet, Supplier<Revision>> commit) {
    this.store = store;
    this.commit = commit;
  }

  /**
   * Orders a chunk, and returns a supplier that waits until the chunk is committed. The caller must
   * have waited for all chunks but the previous chunk.
   */
  public Supplier<Revision> begin(WriteMap chunk) {
    List<Write> changes;
    try (Snapshot newest = store.snapshot()) {
      changes = chunk.toListWithoutDeletes(key -> !isBeingPut(key) && newest.head(key) == null);
    }
    before = chunk;
    return changes.isEmpty() ? store::visible : commit.apply(WriteSet.of(changes));
  }

  private boolean isBeingPut(Key key) {
    Write write = before.get(key);
    return write != null && write.value() != null;
  }
}
