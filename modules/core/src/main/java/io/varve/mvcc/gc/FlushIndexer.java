package io.varve.mvcc.gc;

import io.varve.model.ErrorCode;
import io.varve.model.Key;
import io.varve.model.StoreException;
import io.varve.model.capacity.HeapShare;
import io.varve.model.history.RangeMap;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.TableState;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.SortedRowWriter;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageRow;
import io.varve.storage.StorageService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Adds the keys of one flush to the {@link PruneIndex}, and estimates how many bytes of history the
 * flush creates. Each of its writers is used by one thread.
 */
public final class FlushIndexer {
  private static final int KEYS_PER_CHUNK = 4096;

  /**
   * The bytes of keys at which a chunk ends. Chunks are kept small because RocksDB reads a row as a
   * whole, even to look up a missing row that would sort just before it. RocksDB also reads the row
   * from the file each time, unless the row fits into one shard of the block cache, which may have
   * only 512 KiB.
   */
  static final int KEY_BYTES_PER_CHUNK = 64 << 10;

  /**
   * The number of keys per chunk whose flushed version is looked up, to estimate the bytes that all
   * keys of the chunk supersede.
   */
  private static final int SAMPLES_PER_CHUNK = 32;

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
  public record Flush(long first, long lastCommit, long last, double bytesPerVersion) {}

  private final StorageService storage;
  private final PruneIndex index;
  private final Flush flush;
  private final TableState state;
  private final List<RangeProgress> ranges;
  private final List<Writer> writers = new ArrayList<>();

  private final List<IndexChunk> unwritten = new ArrayList<>();
  private StorageBatch rows = new StorageBatch();
  private long unwrittenBytes;
  private long sequence;

  /** Begins a flush that follows {@code flushed}, under a policy with these ranges. */
  public FlushIndexer(
      StorageService storage, PruneIndex index, RangeMap<?> ranges, long flushed, Flush flush) {
    this.storage = storage;
    this.index = index;
    this.flush = flush;
    this.state = TableState.read(storage);
    this.ranges = index.align(ranges, flushed);
  }

  /** Returns a writer that passes versions on to {@code target}, and notes their keys. */
  public SortedRowWriter indexing(SortedRowWriter target) {
    writers.add(new Writer(target));
    return writers.getLast();
  }

  /** Stores the rest of the index. Must be called after the writers, and before the ingestion. */
  public void finish() {
    writers.forEach(Writer::endChunk);
    write();
  }

  private synchronized void add(long rangeId, byte[] keys, long versionBytes) {
    var chunk =
        new IndexChunk(
            rangeId, flush.first, flush.lastCommit, sequence++, versionBytes + keys.length);
    unwritten.add(chunk);
    rows.put(ColumnFamily.META, chunk.key(), chunk.value(keys));
    unwrittenBytes += keys.length;
    if (unwrittenBytes >= MAX_UNWRITTEN_BYTES) {
      write();
    }
  }

  private synchronized void write() {
    index.add(rows, unwritten, flush.last);
    unwritten.clear();
    rows = new StorageBatch();
    unwrittenBytes = 0;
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
    int versionBytes;
    if (state.isConverted(key)) {
      CurrentRow row = CurrentRow.find(storage, key);
      versionBytes = row == null ? 0 : Math.max(row.historyBytes(), row.version().length);
    } else {
      StorageRow row =
          storage.first(
              ColumnFamily.VERSIONS,
              VersionedKeyCodec.lowerBound(key),
              VersionedKeyCodec.upperBound(key));
      versionBytes = row == null ? 0 : row.value().length;
    }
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

    /** Bytes of the versions that this flush both writes and supersedes. */
    private double bytes;

    Writer(SortedRowWriter target) {
      this.target = target;
    }

    @Override
    public void put(byte[] row, byte[] value) {
      target.put(row, value);
      if (VersionedKeyCodec.areOfOneKey(row, lastRow)) {
        bytes += row.length + value.length + flush.bytesPerVersion;
        return;
      }
      lastRow = row;
      Key key = VersionedKeyCodec.key(row);
      while (!ranges.get(range).range.contains(key)) {
        endChunk();
        range++;
      }
      if (keys.size() == KEYS_PER_CHUNK || keyBytes >= KEY_BYTES_PER_CHUNK) {
        endChunk();
      }
      keys.add(key);
      keyBytes += key.length();
    }

    /**
     * Returns how many keys of the chunk to sample. Long keys fill more chunks, but must not make a
     * flush look up a larger share of its keys.
     */
    private int samples() {
      return keyBytes >= KEY_BYTES_PER_CHUNK
          ? Math.ceilDiv(keys.size() * SAMPLES_PER_CHUNK, KEYS_PER_CHUNK)
          : Math.min(keys.size(), SAMPLES_PER_CHUNK);
    }

    void endChunk() {
      if (!keys.isEmpty()) {
        add(
            ranges.get(range).id,
            IndexChunk.encodeKeys(keys),
            (long) bytes + supersededBytes(keys, samples()));
        keys.clear();
        keyBytes = 0;
        bytes = 0;
      }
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
