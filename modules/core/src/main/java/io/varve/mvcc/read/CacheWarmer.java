package io.varve.mvcc.read;

import io.varve.log.codec.VersionValueCodec;
import io.varve.memtable.MemTableView;
import io.varve.memtable.MemTables;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.api.StoreException;
import io.varve.mvcc.cache.ReadCache;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionTables.Version;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.StorageIterator;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Fills the free part of the read cache after a load, because the first read of each loaded key
 * would otherwise go to the disk. It fills as a reader does, so the flush need not wait for it.
 * Thread-safe.
 */
public record CacheWarmer(MemTables memTables, VersionTables tables, ReadCache cache) {
  private static final int STEP_KEYS = 4_000;

  /** Begins to cache the keys of a range, on a thread that ends with the range or with the room. */
  public void start(KeyRange range) {
    if (cache.hasRoom()) {
      Thread.ofPlatform().name("varve-cache-warmer").daemon().start(() -> warm(range));
    }
  }

  void warm(KeyRange range) {
    try {
      for (KeyRange rest = range; rest != null && cache.hasRoom(); ) {
        rest = step(rest);
      }
    } catch (StoreException _) {
      // The store is closing, or a file is damaged, which the next read of it reports.
    }
  }

  /** Returns what is left of the range, or null. */
  private @Nullable KeyRange step(KeyRange range) {
    ToIntFunction<Key> stamps = cache.stamps();
    MemTableView view = memTables.view();
    try (StorageIterator rows = tables.iterateCurrent(range)) {
      rows.seekToFirst();
      for (int i = 0; i < STEP_KEYS && rows.valid(); i++, rows.next()) {
        byte[] row = rows.key();
        Key key = VersionedKeyCodec.key(row);
        var version =
            new Version(VersionedKeyCodec.revision(row), VersionValueCodec.decode(rows.value()));
        if (!view.mayChange(key)) {
          cache.fill(key, stamps.applyAsInt(key), version, /* isAhead= */ false);
        }
      }
      return rows.valid() ? new KeyRange(VersionedKeyCodec.key(rows.key()), range.end()) : null;
    }
  }
}
