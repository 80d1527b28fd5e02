package io.varve.mvcc.flush;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.mvcc.read.ReadCache;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.VersionTables.Version;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageRow;
import io.varve.storage.StorageService;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows of the current table that a flush replaces, for rising keys. Used by one thread.
 */
final class CurrentLookup {
  /** After this many new keys in a row, one seek tells whether the next keys are new too. */
  private static final int MISSES_PER_SEEK = 256;

  private final StorageService storage;
  private final @Nullable ReadCache cache;
  private int misses;

  /** The table has no row between the last key and this row key. */
  private byte @Nullable [] emptyBelow;

  CurrentLookup(StorageService storage, @Nullable ReadCache cache) {
    this.storage = storage;
    this.cache = cache;
  }

  @Nullable CurrentRow find(Key key) {
    if (emptyBelow != null && Arrays.compareUnsigned(CurrentRow.key(key), emptyBelow) < 0) {
      return null;
    }
    emptyBelow = null;
    Version cached = cache == null ? null : cache.get(key, CurrentRow.MAX_INLINE_BYTES + 1);
    if (cached != null) {
      return cached.value() == null
          ? null
          : CurrentRow.of(cached.revision(), VersionValueCodec.encode(cached.value()));
    }
    CurrentRow row = CurrentRow.find(storage, key);
    misses = row == null ? misses + 1 : 0;
    if (misses == MISSES_PER_SEEK) {
      misses = 0;
      byte[] end = CurrentRow.bound(null);
      StorageRow next = storage.first(ColumnFamily.CURRENT, CurrentRow.key(key), end);
      emptyBelow = next == null ? end : next.key();
    }
    return row;
  }
}
