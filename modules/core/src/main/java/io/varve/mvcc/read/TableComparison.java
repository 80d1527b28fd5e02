package io.varve.mvcc.read;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.model.Value;
import io.varve.mvcc.schema.TableState;
import io.varve.mvcc.schema.VersionTables;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;

/** Checks that the current table of a store agrees with its history. */
public final class TableComparison {
  private static final ScanOptions KEYS = new ScanOptions(1, Long.MAX_VALUE, false, true);

  private TableComparison() {}

  /**
   * Reads both tables, which must not change meanwhile. Throws {@code STORAGE_CORRUPTED} at the
   * first difference.
   */
  public static void run(StorageService storage) {
    var tables = new VersionTables(storage);
    TableState state = tables.state();
    if (state.hasOneTable()) {
      return;
    }
    var converted = new KeyRange(null, state.boundary());
    long keys = 0;
    try (StorageIterator currentRows = tables.iterateCurrent(KeyRange.ALL);
        StorageIterator allRows = tables.iterateAll(converted)) {
      var current =
          new FlushedCursor(currentRows, KeyRange.ALL, Revision.MAX_VALUE, ScanOptions.first(1));
      var all = new FlushedCursor(allRows, converted, state.flushed(), KEYS);
      for (Key key = all.key(); key != null; all.next(), key = all.key()) {
        if (all.value() != null) {
          Value value = current.value();
          if (value == null || !key.equals(current.key()) || all.revision() != current.revision()) {
            throw differsAt(key);
          }
          var _ = TtlRenewalResolver.resolveFlushed(storage, key, value);
          keys++;
          current.next();
        }
      }
      Key surplus = current.key();
      if (surplus != null) {
        throw differsAt(surplus);
      }
    }
    if (keys != state.keys()) {
      throw StoreErrors.corrupted(
          "the current table has %s keys, but should have %s.".formatted(keys, state.keys()), null);
    }
  }

  private static StoreException differsAt(Key key) {
    return StoreErrors.corrupted(
        "the current table and the history differ at or just before the key \"%s\".".formatted(key),
        null);
  }
}
