package io.varve.mvcc.prune;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.codec.VersionValueCodec;
import io.varve.memtable.ImmutableMemTables;
import io.varve.memtable.MemTable;
import io.varve.model.Key;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.capacity.HeapShare;
import io.varve.model.history.RangeMap;
import io.varve.mvcc.index.ChangeIndex;
import io.varve.mvcc.index.KeyCountTable;
import io.varve.mvcc.index.RunWriter;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.mvcc.table.Flush;
import io.varve.storage.SortedRowWriter;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.ToLongFunction;

/**
 * Adds the versions of one flush to the {@link ChangeIndex}, and tells the {@link PruneProgress}
 * about how many bytes of history the flush creates. Each of its writers is used by one thread.
 */
public final class FlushIndexer {

  /**
   * The keys of a group, of which only some are looked up to estimate what all of them supersede.
   */
  private static final int KEYS_PER_GROUP = 4096;

  private static final int KEY_BYTES_PER_GROUP = 64 << 10;
  private static final int SAMPLES_PER_GROUP = 32;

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
      long versions = immutable.oldestFirst().stream().mapToLong(MemTable::versions).sum();
      return new Records(
          immutable.firstRevision(),
          lastCommit.get(),
          immutable.lastRevision(),
          (double) flush.historyBytes() / Math.max(1, versions));
    }
  }

  /** Creates the indexers of one store. */
  public record Factory(StorageService storage, ChangeIndex changes, PruneProgress progress) {
    /** Begins a flush that follows {@code flushed}, under a policy with these ranges. */
    public FlushIndexer begin(RangeMap<?> ranges, long flushed, Records flush) {
      return new FlushIndexer(storage, changes, progress, ranges, flushed, flush);
    }
  }

  private final StorageService storage;
  private final PruneProgress pruneProgress;
  private final ChangeIndex changes;
  private final Records flush;
  private final List<RangeProgress> ranges;
  private final List<Writer> writers = new ArrayList<>();

  private StorageBatch rows = new StorageBatch();

  FlushIndexer(
      StorageService storage,
      ChangeIndex changes,
      PruneProgress pruneProgress,
      RangeMap<?> ranges,
      long flushed,
      Records flush) {
    this.storage = storage;
    this.pruneProgress = pruneProgress;
    this.changes = changes;
    this.flush = flush;
    this.ranges = pruneProgress.align(ranges, flushed);
    changes.align(flushed);
  }

  /** Returns a writer that passes versions on to {@code target}, and notes their keys. */
  public SortedRowWriter indexing(SortedRowWriter target) {
    writers.add(new Writer(target));
    return writers.getLast();
  }

  /** Notes how many keys each record has changed. Must be called after the writers. */
  public void countKeys(ImmutableMemTables immutable, ToLongFunction<LogRecord> keysOf) {
    new KeyCountTable(storage).addFlushed(rows, immutable, keysOf);
  }

  /** Stores the rest of the index. Must be called after the writers, and before the ingestion. */
  public void finish() {
    writers.forEach(Writer::finish);
    List<PendingFlush> pending = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      long bytes = historyBytes(i);
      if (bytes > 0) {
        pending.add(new PendingFlush(ranges.get(i).id, flush.first, flush.lastCommit, 0, bytes));
      }
    }
    changes.completeRun(
        rows, flush.last, writers.stream().mapToLong(writer -> writer.run.entries()).sum());
    pruneProgress.add(rows, pending, flush.last);
  }

  private long historyBytes(int range) {
    return (long) writers.stream().mapToDouble(writer -> writer.historyBytes[range]).sum();
  }

  private synchronized void addChunk(byte[] key, byte[] value) {
    if (ChangeIndex.putChunk(rows, key, value).bytes() >= MAX_UNWRITTEN_BYTES) {
      storage.write(rows);
      rows = new StorageBatch();
    }
  }

  /**
   * Estimates the bytes of the newest flushed versions of these keys, from one random key of each
   * equal part. The choice is random because a fixed stride would sample only one kind of key where
   * small and large values alternate.
   */
  private long supersededBytes(List<Key> keys, int samples) {
    double bytes = 0;
    var random = new SplittableRandom(flush.last + Arrays.hashCode(keys.getFirst().array()));
    for (int i = 0; i < samples && flush.first > 1; i++) {
      Key key =
          keys.get(random.nextInt(i * keys.size() / samples, (i + 1) * keys.size() / samples));
      try {
        bytes += newestBytes(key);
      } catch (StoreException e) {
        if (e.code() != ErrorCode.STORAGE_CORRUPTED) { // an estimate must not stop a flush
          throw e;
        }
      }
    }
    return (long) (bytes * keys.size() / samples);
  }

  private double newestBytes(Key key) {
    CurrentRow row = CurrentRow.find(storage, key);
    int versionBytes = row == null ? 0 : Math.max(row.historyBytes(), row.version().length);
    return versionBytes == 0
        ? 0
        : VersionedKeyCodec.encode(key, 0).length + versionBytes + flush.bytesPerVersion;
  }

  private final class Writer implements SortedRowWriter {
    private final SortedRowWriter target;
    private final List<Key> keys = new ArrayList<>();
    private int keyBytes;
    private int range;
    private byte[] lastRow = {};

    private final RunWriter run = changes.newWriter(flush.last, FlushIndexer.this::addChunk);

    /** For each range, the bytes of entries, tombstones and superseded versions. */
    private final double[] historyBytes = new double[ranges.size()];

    Writer(SortedRowWriter target) {
      this.target = target;
    }

    @Override
    public void put(byte[] row, byte[] value) {
      target.put(row, value);
      boolean isNewest = !VersionedKeyCodec.areOfOneKey(row, lastRow);
      boolean isDelete = VersionValueCodec.isTombstone(value);
      if (isNewest) {
        lastRow = row;
        addKey(VersionedKeyCodec.key(row));
      }
      historyBytes[range] += run.add(keys.getLast(), VersionedKeyCodec.revision(row), isDelete);
      if (isDelete || !isNewest) {
        historyBytes[range] += row.length + value.length + flush.bytesPerVersion;
      }
    }

    private void addKey(Key key) {
      while (!ranges.get(range).range.contains(key)) {
        endGroup();
        range++;
      }
      if (keys.size() == KEYS_PER_GROUP || keyBytes >= KEY_BYTES_PER_GROUP) {
        endGroup();
      }
      keys.add(key);
      keyBytes += key.length();
    }

    /**
     * Returns how many keys of the group to sample. Long keys fill more groups, but must not make a
     * flush look up a larger share of its keys.
     */
    private int samples() {
      return keyBytes >= KEY_BYTES_PER_GROUP
          ? Math.ceilDiv(keys.size() * SAMPLES_PER_GROUP, KEYS_PER_GROUP)
          : Math.min(keys.size(), SAMPLES_PER_GROUP);
    }

    private void endGroup() {
      if (!keys.isEmpty()) {
        historyBytes[range] += (double) supersededBytes(keys, samples());
        keys.clear();
        keyBytes = 0;
      }
    }

    void finish() {
      endGroup();
      run.finish();
    }

    @Override
    public void delete(byte[] row) {
      target.delete(row);
    }

    @Override
    public long bytes() {
      return target.bytes();
    }
  }
}
