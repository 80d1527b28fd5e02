package io.varve.mvcc.prune;

import io.varve.model.KeyRange;
import io.varve.model.capacity.HeapShare;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.read.HeldRevisions;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.mvcc.table.MetaRow;
import io.varve.mvcc.table.Sweep;
import io.varve.mvcc.table.Table;
import io.varve.storage.MeteredIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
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

  private static final MetaRow SWEPT = new MetaRow("commits-swept");

  /** Each page of marks takes about 200 bytes of heap. */
  private static final int MAX_PAGES = HeapShare.of(32 * 200, 100_000);

  private static final int MARKS_PER_STEP = 50_000;
  private static final int ROWS_PER_STEP = 1_000;

  private final StorageService storage;
  private final SnapshotRegistry snapshots;
  private final LostRevisionTable lost;
  private final List<Table> tables;
  private @Nullable Pass pass;

  CommitSweep(
      StorageService storage,
      SnapshotRegistry snapshots,
      LostRevisionTable lost,
      List<Table> tables) {
    this.storage = storage;
    this.snapshots = snapshots;
    this.lost = lost;
    this.tables = tables;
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
    byte[] row = SWEPT.get(storage);
    ByteBuffer last = SWEPT.fields(row == null ? MetaRow.longs(0, 0) : row, 2 * Long.BYTES);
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
    private final long from;
    private final long below;
    private final RevisionSet marked;
    private byte @Nullable [] nextVersion = VersionedKeyCodec.FIRST_VERSION;
    private int table;
    private long position;

    Pass(long from, long below) {
      this.from = from;
      this.below = below;
      this.marked = new RevisionSet(from, below, MAX_PAGES);
    }

    /** Does the next part of the work. Returns whether there is more. */
    boolean step() {
      if (nextVersion != null) {
        nextVersion = mark(nextVersion);
        return true;
      }
      var sweep = new Sweep(from, marked.below(), marked, boundaries(), ROWS_PER_STEP);
      for (; table < tables.size(); table++) {
        position = tables.get(table).sweep(sweep, position);
        if (position != 0) {
          return true;
        }
      }
      SWEPT.write(storage, MetaRow.longs(below, marked.below() < below ? marked.below() : 0));
      return false;
    }

    private Sweep.Revisions boundaries() {
      NavigableSet<Long> all = new TreeSet<>();
      snapshots.safePoints().byKey().valuesIn(KeyRange.ALL).forEach(all::add);
      snapshots.held().all().forEach(held -> all.add(held.revision()));
      lost.ranges().forEach(range -> all.add(range.above().value()));
      return (above, upTo) -> Objects.requireNonNullElse(all.higher(above), Long.MAX_VALUE) <= upTo;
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
