package io.varve.mvcc.prune;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.memtable.ImmutableMemTables;
import io.varve.model.Key;
import io.varve.model.capacity.HeapShare;
import io.varve.model.history.RangeMap;
import io.varve.mvcc.index.ChangeIndex;
import io.varve.mvcc.index.KeyCountTable;
import io.varve.mvcc.index.RunWriter;
import io.varve.mvcc.table.Flush;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.ToLongFunction;

/**
 * Adds the versions of one flush to the {@link ChangeIndex}, and tells the {@link PruneProgress}
 * about how many bytes of history the flush creates. Each of its writers is used by one thread.
 */
public final class FlushIndexer {

  /**
   * The bytes of chunks at which the chunks are written out. The limit is needed because a deleted
   * range may have any number of keys.
   */
  private static final int MAX_UNWRITTEN_BYTES = HeapShare.of(64, 8 << 20);

  /**
   * The records of a flush.
   *
   * @param lastCommit the last record that is a commit; 0 if no record is a commit
   * @param bytesPerVersion the bytes of their times and authors, per version
   */
  public record Records(long first, long lastCommit, long last, double bytesPerVersion) {
    /** Describes a flush whose tables have added their rows. */
    public static Records of(Flush flush) {
      ImmutableMemTables immutable = flush.memTables();
      LongAccumulator lastCommit = new LongAccumulator(Math::max, 0);
      immutable.forEachRecord(
          logged -> lastCommit.accumulate(logged instanceof Commit ? logged.revision() : 0));
      return new Records(
          immutable.firstRevision(),
          lastCommit.get(),
          immutable.lastRevision(),
          (double) flush.historyBytes() / Math.max(1, immutable.versionCount()));
    }
  }

  /** Creates the indexers of one store. */
  public record Factory(StorageService storage, ChangeIndex changes, PruneProgress progress) {
    /**
     * Begins a flush that follows {@code flushed}, under a policy with these ranges.
     *
     * @param beforeWrite must have returned before anything of the flush is stored
     */
    public FlushIndexer begin(
        RangeMap<?> ranges, long flushed, Records flush, Runnable beforeWrite) {
      return new FlushIndexer(this, ranges, flushed, flush, beforeWrite);
    }
  }

  private final Factory store;
  private final Records flush;
  private final Runnable beforeWrite;
  private final List<RangeProgress> ranges;
  private final List<Writer> writers = new ArrayList<>();

  private StorageBatch rows = new StorageBatch();

  FlushIndexer(
      Factory store, RangeMap<?> ranges, long flushed, Records flush, Runnable beforeWrite) {
    this.store = store;
    this.flush = flush;
    this.beforeWrite = beforeWrite;
    this.ranges = store.progress.align(ranges, flushed);
    store.changes.align(flushed);
  }

  /** Returns a writer for rising keys. A second writer takes higher keys. */
  public Writer newWriter() {
    writers.add(new Writer());
    return writers.getLast();
  }

  /** Notes how many keys each record has changed. Must be called after the writers. */
  public void countKeys(ImmutableMemTables immutable, ToLongFunction<LogRecord> keysOf) {
    new KeyCountTable(store.storage).addFlushed(rows, immutable, keysOf);
  }

  /** Stores the rest of the index. Must be called after the writers, and before the ingestion. */
  public void finish() {
    writers.forEach(writer -> writer.run.finish());
    List<PendingFlush> pending = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      int range = i;
      long bytes = (long) writers.stream().mapToDouble(writer -> writer.historyBytes[range]).sum();
      if (bytes > 0) {
        pending.add(new PendingFlush(ranges.get(i).id, flush.first, flush.lastCommit, 0, bytes));
      }
    }
    store.changes.completeRun(
        rows, flush.last, writers.stream().mapToLong(writer -> writer.run.entries()).sum());
    store.progress.add(rows, pending, flush.last);
  }

  private synchronized void addChunk(byte[] key, byte[] value) {
    if (ChangeIndex.putChunk(rows, key, value).bytes() >= MAX_UNWRITTEN_BYTES) {
      beforeWrite.run();
      store.storage.write(rows);
      rows = new StorageBatch();
    }
  }

  /** Notes the versions of rising keys, the newest version of each key first. */
  public final class Writer {
    private final RunWriter run = store.changes.newWriter(flush.last, FlushIndexer.this::addChunk);
    private int range;

    /** For each range, the bytes of entries, tombstones and superseded versions. */
    private final double[] historyBytes = new double[ranges.size()];

    /** Notes a version of the flush. */
    public void add(Key key, long revision, boolean isDelete) {
      while (!ranges.get(range).range.contains(key)) {
        range++;
      }
      historyBytes[range] += run.add(key, revision, isDelete);
    }

    /** Notes that a version of the last key is a tombstone or is superseded, and its row's size. */
    public void addHistory(int rowBytes) {
      historyBytes[range] += rowBytes + flush.bytesPerVersion;
    }
  }
}
