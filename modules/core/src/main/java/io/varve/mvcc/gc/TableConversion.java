package io.varve.mvcc.gc;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.mvcc.read.FlushedCursor;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.mvcc.schema.TableState;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.MeteredIterator;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the live keys of an older store to the current table, in steps, while the store serves. A
 * kill loses at most one step. Used by one maintenance thread.
 */
public final class TableConversion {
  private static final Logger log = LoggerFactory.getLogger(TableConversion.class);

  private static final int KEYS_PER_STEP = 200_000;

  private final VersionTables tables;
  private final StorageService storage;
  private final StoreFormat format;
  private final GarbageCompactor garbage;

  private String lastObstacle = "";

  public TableConversion(VersionTables tables, StoreFormat format, GarbageCompactor garbage) {
    this.tables = tables;
    this.storage = tables.storage();
    this.format = format;
    this.garbage = garbage;
  }

  /** Takes steps, if any are left, until the time of {@code run} is over. */
  void resume(PruneRun run) {
    if (tables.state().boundary() == null) {
      return;
    }
    // A compaction needs the space of the copied rows once more before it frees their old place.
    long budgetBytes = garbage.headroomBytes() / 2;
    while (tables.reload().boundary() != null && mayStep(budgetBytes)) {
      format.raiseTo(StoreFormat.CURRENT_TABLE);
      budgetBytes -= step(tables.state(), budgetBytes);
      TableState after = tables.state();
      if (after.boundary() == null) {
        log.info(
            "The store is converted to format {}, with {} keys.", format.version(), after.keys());
      } else if (!run.yieldAndCheckTime()) {
        log.info(
            "The conversion of the store has moved {} keys, and continues with the next prune.",
            after.keys());
        return;
      }
    }
  }

  private boolean mayStep(long budgetBytes) {
    String obstacle = "";
    if (budgetBytes < Math.min(MeteredIterator.MAX_STEP_BYTES, storage.stats().totalSstBytes())) {
      obstacle =
          "for space. Delete old checkpoints, enlarge the volume, or raise"
              + " varve.disk.max-store-bytes";
    }
    if (!obstacle.isEmpty() && !obstacle.equals(lastObstacle)) {
      log.warn("The store works in its older format. Its conversion waits {}.", obstacle);
    }
    lastObstacle = obstacle;
    return obstacle.isEmpty();
  }

  /** Returns the bytes that it has written. No flush may run between its two ingestions. */
  private long step(TableState before, long maxBytes) {
    var rest = new KeyRange(before.boundary(), null);
    try (SstIngestion current = storage.ingest(ColumnFamily.CURRENT);
        SstIngestion removals = storage.ingest(ColumnFamily.VERSIONS);
        var rows = new MeteredIterator(VersionTables.iterateHistory(storage, rest))) {
      var cursor = new FlushedCursor(rows, rest, before.flushed(), ScanOptions.first(1));
      long keys = before.keys();
      var removed = GarbageCompactor.Range.NONE;
      Key key = cursor.key();
      for (int seen = 0; key != null && seen < KEYS_PER_STEP; seen++) {
        if (seen > 0 && (rows.isStepFull() || current.bytes() >= maxBytes)) {
          break;
        }
        if (cursor.value() != null) {
          CurrentRow row =
              CurrentRow.of(cursor.revision(), VersionValueCodec.encode(cursor.value()));
          current.put(CurrentRow.key(key), row.encode());
          keys++;
          if (!row.isPointer()) {
            byte[] old = VersionedKeyCodec.encode(key, row.revision());
            removals.delete(old);
            removed =
                removed.plus(
                    new GarbageCompactor.Range(old.length + row.version().length, old, old));
          }
        }
        cursor.next();
        key = cursor.key();
      }
      var after = new TableState(before.flushed(), keys, key);
      after.addTo(current);
      tables.commit(current, after);
      removals.commit();
      garbage.addConverted(removed);
      return current.bytes() + removals.bytes();
    }
  }
}
