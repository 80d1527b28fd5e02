package io.varve.mvcc.usage;

import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.log.codec.VersionValueCodec;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTableView;
import io.varve.memtable.VersionNode;
import io.varve.model.Key;
import io.varve.model.KeyRanges;
import io.varve.model.Value;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.schema.CurrentRow;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Corrects the usage of the stored rows by the visible commits that are not flushed, in steps. Used
 * by one thread at a time.
 */
final class UnflushedUsage {
  private static final int WRITES_PER_STEP = 5_000;

  private final MvccStore store;
  private final KeyRanges keys;
  private final FolderTotals totals;
  private final long visible;
  private final MemTableView memTables;
  private final KeyRanges deleted;
  private final Iterator<LogRecord> records;

  UnflushedUsage(MvccStore store, long flushed, KeyRanges keys, FolderTotals totals) {
    this.store = store;
    this.keys = keys;
    this.totals = totals;
    this.visible = store.visible().value();
    this.memTables = store.commits().memTables().view();
    List<LogRecord> all = new ArrayList<>();
    for (MemTable memTable : memTables.unflushed()) {
      memTable.forEachRecord(all::add);
    }
    all.removeIf(logged -> logged.revision() <= flushed || logged.revision() > visible);
    this.deleted = KeyRanges.of(all.stream().flatMap(one -> one.deletedRanges().stream()).toList());
    this.records = all.iterator();
  }

  /** Returns the ranges that these commits have deleted. */
  KeyRanges deleted() {
    return deleted;
  }

  /** Counts the next commits. Returns whether another step must follow. */
  boolean step() {
    for (int count = 0; count < WRITES_PER_STEP && records.hasNext(); count++) {
      LogRecord logged = records.next();
      for (Write write : logged.writes()) {
        if (keys.contains(write.key())) {
          totals.add(totals.itemOf(write.key()), usageOfKey(write, logged.revision()));
        }
      }
      for (Write row : logged.coordinationRows()) {
        addJob(row);
      }
      count += logged.writes().size() + logged.coordinationRows().size();
    }
    return records.hasNext();
  }

  private Usage usageOfKey(Write write, long revision) {
    Key key = write.key();
    long bytes = (long) key.length() + VersionValueCodec.size(write.value());
    VersionNode newest = memTables.find(key, visible);
    if (newest == null || newest.revision() != revision) {
      return Usage.ofHistory(bytes);
    }
    Usage written = write.value() == null ? Usage.ofHistory(bytes) : Usage.ofLiveKey(bytes);
    CurrentRow replaced = deleted.contains(key) ? null : CurrentRow.find(store.storage(), key);
    if (replaced == null) {
      return written;
    }
    long replacedBytes = (long) key.length() + replaced.versionBytes();
    return written.plus(new Usage(-1, -replacedBytes, replacedBytes, 0, 0));
  }

  /** The value of a job is written once, and deleted once. */
  private void addJob(Write row) {
    Key queue = CoordinationTable.queueOfJobValue(row.key());
    if (queue == null || !keys.contains(queue)) {
      return;
    }
    boolean isAdded = row.value() != null;
    Value value =
        isAdded ? store.coordination().get(row.key()) : store.coordination().getFlushed(row.key());
    if (value != null) {
      Usage job = Usage.ofJob((long) queue.length() + VersionValueCodec.size(value));
      totals.add(totals.itemOf(queue), job.times(isAdded ? 1 : -1));
    }
  }
}
