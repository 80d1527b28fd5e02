package io.varve.mvcc.gc;

import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Removes the thinned rows of the {@link TimeIndex} whose seconds have no version left, by mark and
 * sweep. Used by one maintenance thread. It has one row in {@code meta}:
 *
 * <pre>
 * time-swept | time-thinned when the last pass began, 8 bytes | second at which the next begins, 8 |
 * </pre>
 */
final class TimeIndexSweep {
  /*
   * No state of a thinned second can be read, so its row only tells the time of a version in a
   * history. Without the row, a read at that time finds an earlier revision, which is refused too.
   * That needs an earlier row, so the first row of a pass always stays.
   *
   * A pass reads the key of every version. So it waits until the index has grown by a share of the
   * versions, and the cost for each second with commits is constant. A pass covers a bounded number
   * of rows, twice what may be added until the next one. A restart begins the pass again.
   */
  private static final byte[] SWEPT_KEY = StoreMeta.ascii("time-swept");

  private static final int MAX_ROWS = 500_000;
  private static final long MIN_INTERVAL_SECONDS = 600;
  private static final long VERSIONS_PER_SECOND = 16;
  private static final int STEP_ROWS = 10_000;

  private final StorageService storage;
  private @Nullable Pass pass;

  TimeIndexSweep(StorageService storage) {
    this.storage = storage;
  }

  /** Continues the pass, or begins one that is due. Returns false if the time ran out. */
  boolean resume(PruneRun run) {
    Pass current = pass == null ? beginIfDue() : pass;
    pass = current;
    if (current == null) {
      return true;
    }
    while (!current.markStep()) {
      if (!run.yieldAndCheckTime()) {
        return false;
      }
    }
    pass = null;
    current.sweep();
    return true;
  }

  private @Nullable Pass beginIfDue() {
    byte[] row = storage.get(ColumnFamily.META, SWEPT_KEY);
    ByteBuffer last =
        StoreMeta.fields("time-swept", row == null ? StoreMeta.longs(0, 0) : row, 2 * Long.BYTES);
    long thinnedTo = new TimeIndex(storage).thinnedTo();
    long elapsedSeconds = thinnedTo - last.getLong();
    if (elapsedSeconds < MIN_INTERVAL_SECONDS) {
      return null;
    }
    long intervalSeconds = storage.stats().estimatedVersions() / VERSIONS_PER_SECOND;
    return elapsedSeconds < Math.min(intervalSeconds, MAX_ROWS / 2)
        ? null
        : new Pass(last.getLong(), thinnedTo);
  }

  /** Consecutive rows of the index, and which of them have a version. */
  private final class Pass {
    private final long fromSecond;
    private final long thinnedTo;

    /** The last revision of each row, rising. */
    private final long[] lastRevisions;

    private final BitSet marked = new BitSet();
    private byte[] nextVersion = VersionedKeyCodec.FIRST_VERSION;

    /** The row of {@code thinnedTo} is left out: thinning continues from it. */
    Pass(long fromSecond, long thinnedTo) {
      this.fromSecond = fromSecond;
      this.thinnedTo = thinnedTo;
      LongStream.Builder found = LongStream.builder();
      try (StorageIterator rows = storage.iterate(ColumnFamily.META)) {
        rows.seek(TimeIndex.key(fromSecond));
        for (int i = 0; i < MAX_ROWS && isThinned(rows); i++) {
          found.add(TimeIndex.lastRevision(rows));
          rows.next();
        }
      }
      lastRevisions = found.build().toArray();
      marked.set(0);
    }

    private boolean isThinned(StorageIterator rows) {
      return TimeIndex.isOnRow(rows) && TimeIndex.second(rows) < thinnedTo;
    }

    /** Marks the rows of the next versions. Returns whether that is finished. */
    boolean markStep() {
      try (StorageIterator versions = storage.iterate(ColumnFamily.VERSIONS)) {
        versions.seek(nextVersion);
        for (int i = 0; i < STEP_ROWS && versions.valid(); i++) {
          int at = Arrays.binarySearch(lastRevisions, VersionedKeyCodec.revision(versions.key()));
          marked.set(at < 0 ? -at - 1 : at);
          versions.next();
        }
        if (!versions.valid() || marked.nextClearBit(0) >= lastRevisions.length) {
          return true;
        }
        nextVersion = versions.key();
        return false;
      }
    }

    void sweep() {
      StorageBatch removals = new StorageBatch();
      try (StorageIterator rows = storage.iterate(ColumnFamily.META)) {
        rows.seek(TimeIndex.key(fromSecond));
        for (int i = 0; i < lastRevisions.length; i++) {
          if (!marked.get(i)) {
            removals.delete(ColumnFamily.META, rows.key());
          }
          if (removals.mutations().size() == STEP_ROWS) {
            storage.write(removals);
            removals = new StorageBatch();
          }
          rows.next();
        }
        long nextSecond = isThinned(rows) ? TimeIndex.second(rows) : 0;
        removals.put(ColumnFamily.META, SWEPT_KEY, StoreMeta.longs(thinnedTo, nextSecond));
      }
      storage.write(removals);
    }
  }
}
