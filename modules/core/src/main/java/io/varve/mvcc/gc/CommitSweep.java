package io.varve.mvcc.gc;

import io.varve.model.KeyRange;
import io.varve.model.capacity.HeapShare;
import io.varve.mvcc.index.KeyCountTable;
import io.varve.mvcc.read.HeldRevisions;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.AuthorTable;
import io.varve.mvcc.schema.CoordinationTable;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.MeteredIterator;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Removes the times, authors and key counts of commits that have no version left, by mark and
 * sweep. Used by one maintenance thread. It has one row in {@code meta}:
 *
 * <pre>
 * commits-swept | revision below which the last pass swept, 8 bytes | where the next begins, 8 |
 * </pre>
 */
final class CommitSweep {
  /*
   * A time then resolves to the last commit that is left. The commits in between have only changed
   * ranges whose safe points are above them, so every range that can be read has the same state at
   * both revisions. The times of the safe points are kept, so that reads of the other ranges are
   * refused. The times before lost revisions are kept too. A pass ends below the snapshots in use,
   * whose times stay exact. A tag keeps only its own time.
   *
   * A pass reads the key of every version. So it waits until as many revisions were pruned as there
   * are versions, and the cost for each commit is constant. A restart begins the pass again.
   */

  private static final byte[] KEY = StoreMeta.ascii("commits-swept");

  /** Each page of marks takes about 200 bytes of heap. */
  private static final int MAX_PAGES = HeapShare.of(32 * 200, 100_000);

  private static final int MARKS_PER_STEP = 50_000;
  private static final int ROWS_PER_STEP = 1_000;

  private final StorageService storage;
  private final SnapshotRegistry snapshots;
  private final LostRevisionTable lost;
  private @Nullable Pass pass;

  CommitSweep(StorageService storage, SnapshotRegistry snapshots, LostRevisionTable lost) {
    this.storage = storage;
    this.snapshots = snapshots;
    this.lost = lost;
  }

  /**
   * Continues the pass, or begins a new pass if a pass is due. Returns false if the time ran out.
   */
  boolean resume(long flushed, long cutoff, PruneRun run) {
    Pass current = pass == null ? beginIfDue(flushed, cutoff) : pass;
    pass = current;
    while (current != null && current.step()) {
      if (!run.yieldAndCheckTime()) {
        return false;
      }
    }
    pass = null;
    return true;
  }

  private @Nullable Pass beginIfDue(long flushed, long cutoff) {
    byte[] row = storage.get(ColumnFamily.META, KEY);
    ByteBuffer last =
        StoreMeta.fields(
            "commits-swept", row == null ? StoreMeta.longs(0, 0) : row, 2 * Long.BYTES);
    long swept = last.getLong();
    // The commits of locks and queues remove no version, and so raise no safe point.
    long aged =
        Math.max(snapshots.highestSafePoint(), CoordinationTable.wasUsed(storage) ? cutoff : 0);
    long below =
        snapshots.held().all().stream()
            .filter(held -> !held.isTag())
            .mapToLong(HeldRevisions.Held::revision)
            .filter(held -> held >= swept && held > 0)
            .reduce(Math.min(flushed, aged), Math::min);
    boolean isDue = below > swept && below - swept >= storage.stats().estimatedVersions();
    return isDue ? new Pass(last.getLong(), below) : null;
  }

  /** Marks the revisions that have a version, and then sweeps each table. */
  private final class Pass {
    private final long below;
    private final RevisionSet marked;
    private byte @Nullable [] nextVersion = VersionedKeyCodec.FIRST_VERSION;
    private long nextAuthor;
    private long nextKeyCount;
    private long nextSecond;

    Pass(long from, long below) {
      this.below = below;
      this.marked = new RevisionSet(from, below, MAX_PAGES);
      this.nextAuthor = from;
      this.nextKeyCount = from;
    }

    /** Does the next part of the work. Returns whether there is more. */
    boolean step() {
      if (nextVersion != null) {
        nextVersion = mark(nextVersion);
        return true;
      }
      if (nextAuthor < marked.below()) {
        LongPredicate isKept = revision -> marked.hasAny(revision - 1, revision);
        nextAuthor =
            new AuthorTable(storage).sweep(nextAuthor, marked.below(), isKept, ROWS_PER_STEP);
        return true;
      }
      if (nextKeyCount < marked.below()) {
        nextKeyCount =
            new KeyCountTable(storage).sweep(nextKeyCount, marked.below(), marked, ROWS_PER_STEP);
        return true;
      }
      snapshots.safePoints().byKey().valuesIn(KeyRange.ALL).forEach(marked::add);
      snapshots.held().all().forEach(held -> marked.add(held.revision()));
      lost.ranges().forEach(range -> marked.add(range.above().value()));
      nextSecond = new TimeIndex(storage).sweep(nextSecond, marked.below(), marked, ROWS_PER_STEP);
      if (nextSecond == 0) {
        byte[] row = StoreMeta.longs(below, marked.below() < below ? marked.below() : 0);
        storage.write(new StorageBatch().put(ColumnFamily.META, KEY, row));
      }
      return nextSecond != 0;
    }

    /** Marks the next versions. Returns the row to continue from, or null. */
    private byte @Nullable [] mark(byte[] from) {
      try (var versions = new MeteredIterator(VersionTables.union(storage, KeyRange.ALL))) {
        versions.seek(from);
        for (int i = 0; i < MARKS_PER_STEP && versions.valid(); i++) {
          if (i > 0 && versions.isStepFull()) {
            break; // never before the first version, whose value alone may fill a step
          }
          marked.add(VersionedKeyCodec.revision(versions.key()));
          versions.next();
        }
        return versions.valid() ? versions.key() : null;
      }
    }
  }
}
