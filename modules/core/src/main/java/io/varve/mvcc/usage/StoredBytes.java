package io.varve.mvcc.usage;

import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.memtable.MemTable;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.read.Snapshot;
import java.util.Arrays;
import java.util.function.ObjLongConsumer;

/**
 * Tells how much space the keys, the history and the jobs of a range take on the disk. Thread-safe.
 */
public record StoredBytes(MvccStore store) {
  /**
   * Estimates the bytes in SST files from their indexes, including removed rows that wait for a
   * compaction.
   */
  public long flushed(KeyRange range) {
    return Arrays.stream(UsageTable.values())
        .mapToLong(
            table ->
                store.storage().approximateBytes(table.family, table.from(range), table.to(range)))
        .sum();
  }

  /**
   * Passes on the key, or the name of the queue, and the size of each write that is not flushed.
   */
  public void forEachUnflushed(ObjLongConsumer<Key> action) {
    for (MemTable memTable : store.commits().memTables().view().unflushed()) {
      memTable.forEachRecord(logged -> forEachWrite(logged, action));
    }
  }

  /** Whether a key has a value, even an expired one, whose space a delete would free. */
  public boolean isLive(Key key) {
    try (Snapshot stored = store.snapshot()) {
      return stored.head(key) != null;
    }
  }

  private static void forEachWrite(LogRecord logged, ObjLongConsumer<Key> action) {
    logged.writes().forEach(write -> action.accept(write.key(), write.bytes()));
    for (Write row : logged.coordinationRows()) {
      Key queue = CoordinationTable.queueOfJobValue(row.key());
      if (queue != null) {
        action.accept(queue, row.bytes());
      }
    }
  }
}
