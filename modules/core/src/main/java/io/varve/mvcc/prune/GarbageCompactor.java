package io.varve.mvcc.prune;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Key;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the removed rows that SST files still hold, and compacts them away. Without this class, a
 * quiet store would never free that space, because RocksDB compacts by the size of its levels,
 * which tombstones hardly change. Thread-safe; one thread at a time may compact.
 *
 * <p>The row in {@code meta}, as long as there are pruned versions:
 *
 * <pre>
 * garbage | bytes, 8 | length of the first row, 4 | first row | last row |
 * </pre>
 */
public final class GarbageCompactor {
  private static final MetaRow PRUNED = new MetaRow("garbage");
  private static final MetaRow SHRUNK = new MetaRow("garbage-current");
  private static final MetaRow FINISHED_JOBS = new MetaRow("garbage-jobs");

  /**
   * The minimum garbage for a compaction. Smaller amounts are left to the engine's own compactions.
   */
  static final long MIN_BYTES = 4 << 20;

  /** A compaction may rewrite this many bytes for each byte that it frees. */
  private static final int MAX_WRITE_AMPLIFICATION = 4;

  private final StorageService storage;
  private final LongSupplier removedMetaBytes;

  /** The versions that were pruned since the last compaction began. */
  @GuardedBy("this")
  private Range pruned;

  @GuardedBy("this")
  private Range compacting = Range.NONE;

  @GuardedBy("this")
  private boolean hasChanged;

  private volatile long headroomBytes = Long.MAX_VALUE;

  /** The rows of the current table that deletes and smaller values have replaced. */
  private final CurrentGarbage shrunk;

  /** The deleted rows of locks and queues, which lie apart from the user keys. */
  private final CurrentGarbage finishedJobs;

  private final AtomicLong finishedJobBytes = new AtomicLong();

  /** The value of {@link #removedMetaBytes} when the last compaction of {@code meta} began. */
  private volatile long compactedMetaBytes;

  /** Bytes of pruned versions, and the first and last of their rows. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Range(long bytes, byte[] first, byte[] last) {
    static final Range NONE = new Range(0, new byte[0], new byte[0]);

    Range plus(Range other) {
      if (bytes == 0 || other.bytes == 0) {
        return bytes == 0 ? other : this;
      }
      return new Range(
          bytes + other.bytes,
          Arrays.compareUnsigned(first, other.first) < 0 ? first : other.first,
          Arrays.compareUnsigned(last, other.last) > 0 ? last : other.last);
    }

    private boolean overlaps(StorageFile.Rows rows) {
      return Arrays.compareUnsigned(first, rows.last()) <= 0
          && Arrays.compareUnsigned(rows.first(), last) <= 0;
    }

    byte[] encode() {
      return ByteBuffer.allocate(Long.BYTES + Integer.BYTES + first.length + last.length)
          .putLong(bytes)
          .putInt(first.length)
          .put(first)
          .put(last)
          .array();
    }

    static Range decode(byte @Nullable [] row) {
      if (row == null) {
        return NONE;
      }
      ByteBuffer fields = ByteBuffer.wrap(row);
      long bytes = fields.getLong();
      int lastAt = fields.getInt() + fields.position();
      return new Range(
          bytes,
          Arrays.copyOfRange(row, fields.position(), lastAt),
          Arrays.copyOfRange(row, lastAt, row.length));
    }
  }

  public GarbageCompactor(StorageService storage, LongSupplier removedMetaBytes) {
    this.storage = storage;
    this.removedMetaBytes = removedMetaBytes;
    this.pruned = Range.decode(PRUNED.get(storage));
    this.shrunk = new CurrentGarbage(storage, SHRUNK);
    this.finishedJobs = new CurrentGarbage(storage, FINISHED_JOBS);
  }

  /** Sets by how many bytes the store may grow before it gives up history. */
  public void setHeadroomBytes(long bytes) {
    headroomBytes = bytes;
  }

  /**
   * Returns the bytes that a move between the tables may take until a compaction frees them again.
   */
  public long headroomBytes() {
    return Math.min(headroomBytes, storage.stats().diskFreeBytes() / 2);
  }

  /** Counts versions that were pruned. */
  synchronized void add(Range more) {
    // A little garbage all over the store must not hide a large, dense range.
    boolean isNegligible = more.bytes > MAX_WRITE_AMPLIFICATION * pruned.bytes;
    pruned = isNegligible ? more : pruned.plus(more);
    hasChanged = true;
  }

  /** Counts the bytes by which a flush has shrunk the current table between two keys. */
  public void addShrunk(long bytes, Key first, Key last) {
    shrunk.add(new Range(bytes, CurrentRow.key(first), CurrentRow.key(last)));
  }

  /** Counts the bytes of the rows of locks and queues that a flush has deleted. */
  public void addFinishedJobs(long bytes) {
    finishedJobBytes.addAndGet(bytes);
    finishedJobs.add(
        new Range(bytes, CoordinationTable.lowerBound(), CoordinationTable.upperBound()));
  }

  /** Returns all bytes that {@link #addFinishedJobs} has counted since the store was opened. */
  public long finishedJobBytes() {
    return finishedJobBytes.get();
  }

  /** Returns the bytes of all pruned versions in the files while a compaction runs, or else 0. */
  public synchronized long backlogBytes() {
    return compacting.bytes == 0 ? 0 : compacting.bytes + pruned.bytes;
  }

  /** Stores the count, so that a restart does not forget it. */
  synchronized void store() {
    if (hasChanged) {
      Range all = pruned.plus(compacting);
      PRUNED.write(storage, all.bytes == 0 ? null : all.encode());
      hasChanged = false;
    }
  }

  /** Whether a compaction is worth its cost, and fits into {@code freeBytes} of the disk. */
  public boolean isWorthCompacting(long freeBytes) {
    return isDue(ColumnFamily.CURRENT, shrunk.range(), freeBytes)
        || isDue(ColumnFamily.CURRENT, finishedJobs.range(), freeBytes)
        || isDue(ColumnFamily.VERSIONS, pruned(), freeBytes)
        || isMetaDue(0, freeBytes);
  }

  private boolean isDue(ColumnFamily family, Range range, long freeBytes) {
    return range.bytes >= MIN_BYTES
        && isWorthwhile(range.bytes, sstBytes(family, range), freeBytes);
  }

  private boolean isMetaDue(long versionBytes, long freeBytes) {
    long bytes = versionBytes + removedMetaBytes.getAsLong() - compactedMetaBytes;
    return bytes >= MIN_BYTES && isWorthwhile(bytes, sstBytes(ColumnFamily.META, null), freeBytes);
  }

  private static boolean isWorthwhile(long garbageBytes, long sstBytes, long freeBytes) {
    return sstBytes <= MAX_WRITE_AMPLIFICATION * garbageBytes && sstBytes < freeBytes;
  }

  private long sstBytes(ColumnFamily family, @Nullable Range range) {
    long bytes = 0;
    for (StorageFile file : storage.files()) {
      StorageFile.Rows rows = file.rows();
      if (rows != null && rows.family() == family && (range == null || range.overlaps(rows))) {
        bytes += file.bytes();
      }
    }
    return bytes;
  }

  private synchronized Range pruned() {
    return pruned;
  }

  /**
   * Runs the compactions that {@link #isWorthCompacting} finds worthwhile. Blocks until they are
   * done.
   */
  public void compact(long freeBytes) {
    for (CurrentGarbage part : List.of(shrunk, finishedJobs)) {
      Range range = part.range();
      if (isDue(ColumnFamily.CURRENT, range, freeBytes)) {
        storage.compact(ColumnFamily.CURRENT, range.first, range.last);
        part.subtract(range);
      }
    }
    long versionBytes =
        isDue(ColumnFamily.VERSIONS, pruned(), freeBytes) ? compactVersions(false) : 0;
    // The expiries of those versions may have been removed before the last start.
    if (isMetaDue(versionBytes, freeBytes)) {
      compactMeta();
    }
  }

  /** Rewrites all SST files. Blocks. */
  public void compactAll() {
    Range keys = shrunk.range();
    Range jobs = finishedJobs.range();
    storage.compact(ColumnFamily.CURRENT);
    shrunk.subtract(keys);
    finishedJobs.subtract(jobs);
    var _ = compactVersions(true);
    compactMeta();
  }

  /** Returns the bytes of the pruned versions. */
  private long compactVersions(boolean all) {
    Range range = begin();
    try {
      storage.compact(ColumnFamily.VERSIONS, all ? null : range.first, all ? null : range.last);
    } catch (RuntimeException e) {
      end(range);
      throw e;
    }
    end(Range.NONE);
    store();
    return range.bytes;
  }

  private synchronized Range begin() {
    compacting = pruned;
    pruned = Range.NONE;
    return compacting;
  }

  private synchronized void end(Range left) {
    hasChanged |= compacting.bytes != left.bytes;
    pruned = pruned.plus(left);
    compacting = Range.NONE;
  }

  private void compactMeta() {
    long removed = removedMetaBytes.getAsLong();
    storage.compact(ColumnFamily.META);
    compactedMetaBytes = removed;
  }
}
