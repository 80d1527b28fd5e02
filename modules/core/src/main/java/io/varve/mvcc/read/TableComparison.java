package io.varve.mvcc.read;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.model.api.StoreException;
import io.varve.mvcc.index.IndexReader;
import io.varve.mvcc.schema.SafePointTable;
import io.varve.mvcc.schema.TableState;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionWalk;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;

/**
 * Checks that the current table of a store agrees with its history, and the change index with both.
 */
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
    compareIndex(tables);
    long keys = 0;
    try (StorageIterator currentRows = tables.iterateCurrent(KeyRange.ALL);
        StorageIterator allRows = tables.iterateAll(KeyRange.ALL)) {
      var current =
          new FlushedCursor(currentRows, KeyRange.ALL, Revision.MAX_VALUE, ScanOptions.first(1));
      var all = new FlushedCursor(allRows, KeyRange.ALL, state.flushed(), KEYS);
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
    if (keys != state.keys() && state.keys() != TableState.UNCOUNTED) {
      throw StoreErrors.corrupted(
          "the current table has %s keys, but should have %s.".formatted(keys, state.keys()), null);
    }
  }

  /**
   * Compares sums of hashes. Only puts above the safe points count, since no prune removes them.
   */
  private static void compareIndex(VersionTables tables) {
    var difference = new LongAdder();
    try (IndexReader index = IndexReader.open(tables.storage())) {
      long after =
          Math.max(
              index.coveredAfter(),
              new SafePointTable(tables.storage()).read().highest(KeyRange.ALL));
      LongPredicate counts = revision -> revision > after && revision <= index.flushed();
      new VersionWalk(tables, KeyRange.ALL)
          .forEach(
              version -> {
                if (counts.test(version.revision()) && !version.isDelete()) {
                  difference.add(hash(version.key(), version.revision()));
                }
              });
      for (long run = index.runAfter(after); run != 0; run = index.runAfter(run)) {
        index.visit(
            run,
            KeyRange.ALL,
            entry -> {
              if (counts.test(entry.revision()) && !entry.isDelete()) {
                difference.add(-hash(entry.key(), entry.revision()));
              }
              return true;
            });
      }
    }
    if (difference.sum() != 0) {
      throw StoreErrors.corrupted("the change index differs from the stored versions.", null);
    }
  }

  private static long hash(Key key, long revision) {
    var crc = new CRC32C();
    crc.update(VersionedKeyCodec.encode(key, revision));
    return crc.getValue();
  }

  private static StoreException differsAt(Key key) {
    return StoreErrors.corrupted(
        "the current table and the history differ at or just before the key \"%s\".".formatted(key),
        null);
  }
}
