package io.varve.mvcc.flush;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.mvcc.cache.ReadCache;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionTables.Version;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageIterator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows of the current table that a flush replaces, for rising keys. Where the flush has
 * many of the table's keys, or only new keys, a cursor walks beside it, and no key is looked up.
 * Where the cursor has to pass too many rows, it gives way to lookups, for longer each time. The
 * rows that the cache lacks are read together. Used by one thread.
 */
final class CurrentLookup implements AutoCloseable {
  private static final int FIRST_LOOKUPS = 256;
  private static final int MAX_LOOKUPS = 16_384;

  /** The steps of the cursor that take about as long as a lookup. */
  private static final int STEPS_PER_LOOKUP = 6;

  private static final int MAX_SAVED_STEPS = 256;

  private final VersionTables tables;
  private final @Nullable ReadCache cache;
  private int lookups = FIRST_LOOKUPS;
  private int lookupsLeft = FIRST_LOOKUPS;
  private @Nullable StorageIterator cursor;

  /** The key of the row that the cursor is on; null at the end. */
  private byte @Nullable [] position;

  /** How many more steps the cursor may take before lookups would have been faster. */
  private int savedSteps;

  CurrentLookup(VersionTables tables, @Nullable ReadCache cache) {
    this.tables = tables;
    this.cache = cache;
  }

  /** Returns the row of each key, or null for a key without a row. */
  List<@Nullable CurrentRow> findAll(List<Key> keys) {
    List<CompletableFuture<@Nullable CurrentRow>> reads = keys.stream().map(this::find).toList();
    List<@Nullable CurrentRow> rows = new ArrayList<>(keys.size());
    try {
      reads.forEach(read -> rows.add(read.join()));
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
    return rows;
  }

  private CompletableFuture<@Nullable CurrentRow> find(Key key) {
    byte[] rowKey = CurrentRow.key(key);
    if (cursor == null && lookupsLeft-- == 0) {
      cursor = tables.storage().iterate(ColumnFamily.CURRENT, rowKey, CurrentRow.bound(null));
      cursor.seekToFirst();
      position = cursor.valid() ? cursor.key() : null;
      savedSteps = MAX_SAVED_STEPS / 4;
    }
    savedSteps = Math.min(MAX_SAVED_STEPS, savedSteps + STEPS_PER_LOOKUP);
    while (cursor != null) {
      int order = position == null ? 1 : Arrays.compareUnsigned(position, rowKey);
      if (order >= 0) {
        return completedFuture(order == 0 ? CurrentRow.decode(cursor.value()) : null);
      } else if (savedSteps-- > 0) {
        cursor.next();
        position = cursor.valid() ? cursor.key() : null;
      } else {
        close();
        lookups = Math.min(MAX_LOOKUPS, 2 * lookups);
        lookupsLeft = lookups;
      }
    }
    return lookUp(key);
  }

  private CompletableFuture<@Nullable CurrentRow> lookUp(Key key) {
    Version cached = cache == null ? null : cache.get(key, CurrentRow.MAX_INLINE_BYTES + 1);
    Value value = cached == null ? null : cached.value();
    // Only the row of a large value tells its size.
    if (cached == null
        || cached.isPointer()
        || VersionValueCodec.size(value) > CurrentRow.MAX_INLINE_BYTES) {
      return tables.readLater(key);
    }
    return completedFuture(
        value == null ? null : CurrentRow.of(cached.revision(), VersionValueCodec.encode(value)));
  }

  @Override
  public void close() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }
}
