package io.varve.mvcc.prune;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.history.SafePoints;
import io.varve.model.history.TemporaryKeys;
import io.varve.mvcc.expiry.ExpiryTable;
import io.varve.mvcc.read.FlushedCursor;
import io.varve.mvcc.read.HeldRevisions;
import io.varve.mvcc.schema.VersionTables;
import io.varve.storage.ColumnFamily;
import io.varve.storage.MeteredIterator;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageService;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the flushed versions of some keys and removes the versions that are no longer needed.
 * Used by one thread.
 *
 * @param storage the engine
 * @param safePoint the safe point to raise before anything is removed
 * @param expiries the table whose rows are removed with their versions
 * @param garbage counts what is removed
 * @param flushed returns the flushed revision
 * @param maxHeapBytes the heap that the candidates of a batch may take, and also the heap for the
 *     removals and held keys of a batch
 * @param hasUnflushed whether a key has a version that is not flushed, so that its newest flushed
 *     version is not its newest version
 * @param temporary the keys that keep-versions does not retain once they are deleted
 */
public record PruneStep(
    StorageService storage,
    PruneSafePoint safePoint,
    ExpiryTable expiries,
    GarbageCompactor garbage,
    LongSupplier flushed,
    long maxHeapBytes,
    Predicate<Key> hasUnflushed,
    TemporaryKeys temporary) {
  /*
   * Every ingestion adds a file to level 0 that spans the keys it touches, and RocksDB compacts by
   * the number of these files. So the removals of many steps wait in the heap, and are ingested
   * together. A flush in between does no harm: it only adds newer versions.
   *
   * Safe points rise only for the keys that lose versions, so that a quiet range keeps its past. A
   * reader that registered while the plan was made may need one of its removals; in that case the
   * plan is made again.
   */

  /**
   * The work to do on the keys of one range.
   *
   * @param upTo versions above this revision are ignored
   * @param isDry whether to only count
   */
  record Task(KeyRange range, PruneRule rule, long upTo, Count count, boolean isDry) {}

  /**
   * Selects the versions that change {@link RangeProgress#retainedBytes}, by the revision at which
   * each version was superseded.
   *
   * @param countedTo versions that were superseded up to this revision are subtracted if they are
   *     removed
   * @param above versions that were superseded above this revision and up to {@code upTo} are added
   *     if they are kept
   */
  record Count(long countedTo, long above, long upTo) {
    static final Count NONE = new Count(0, 0, 0);
  }

  /**
   * The result of evaluating some keys.
   *
   * @param retainedBytes the change of the retained bytes, according to the {@link Count}
   * @param isHeldBack whether a value was kept only because of a snapshot
   */
  record Result(long retainedBytes, boolean isHeldBack) {}

  /**
   * Evaluates all of the sorted keys, removes the versions that are no longer needed, and reports
   * the keys that snapshots protect. Waiting flushes run between the steps.
   *
   * @param onHeld receives a key once for each version that stays only for a snapshot
   */
  Result run(List<Key> sorted, Task task, PruneRun run, Consumer<HeldKeyTable.HeldKey> onHeld) {
    long retainedBytes = 0;
    boolean isHeldBack = false;
    PrunePlan.Position at = PrunePlan.Position.START;
    while (at.index() < sorted.size()) {
      SafePoints published = safePoint.current(); // before the readers are listed
      HeldRevisions snapshots = safePoint.held();
      PrunePlan plan = new PrunePlan(sorted, at, task, snapshots, hasUnflushed, temporary);
      while (plan.step(storage) && plan.heapBytes() < maxHeapBytes) {
        run.yieldToFlush();
      }
      SafePoints needed = plan.safePoints.toSafePoints();
      if (task.isDry() || published.raise(needed).equals(published) || raise(needed, snapshots)) {
        if (!plan.removals.isEmpty() && !task.isDry()) {
          remove(plan);
        }
        run.count(plan.position().index() - at.index(), plan);
        retainedBytes += plan.retainedBytes;
        isHeldBack |= plan.holdsValues;
        plan.held.forEach(onHeld);
        at = plan.position();
      }
      run.yieldToFlush();
    }
    return new Result(retainedBytes, isHeldBack);
  }

  /**
   * Raises the safe point as a plan requires. Returns false if a reader has registered since the
   * plan was made and might need versions that the plan removes.
   */
  private boolean raise(SafePoints needed, HeldRevisions plannedWith) {
    Set<HeldRevisions.Held> known = Set.copyOf(plannedWith.all());
    return safePoint.raise(needed, flushed.getAsLong()).all().stream()
        .filter(held -> !known.contains(held))
        .allMatch(
            held ->
                held.keys()
                    .minus(plannedWith.keysAt(held.revision()))
                    .intersection(needed.prunedAt(held.revision()))
                    .isEmpty());
  }

  private void remove(PrunePlan plan) {
    try (SstIngestion files = storage.ingest(ColumnFamily.VERSIONS)) {
      safePoint.addTo(files);
      plan.removals.forEach(files::delete);
      // First: after a crash, only the versions lead to them.
      expiries.removePruned(plan.expiries);
      files.commit();
    }
    garbage.add(
        new GarbageCompactor.Range(
            plan.removedBytes, plan.removals.getFirst(), plan.removals.getLast()));
  }

  /**
   * Some consecutive keys.
   *
   * @param rest what is left of the range after them, or null
   */
  record KeyPage(List<Key> keys, @Nullable KeyRange rest) {}

  /**
   * Returns the first keys of {@code range} that have flushed versions, as many as fit into one
   * step.
   */
  KeyPage firstKeys(KeyRange range) {
    List<Key> keys = new ArrayList<>();
    ScanOptions keysOnly = new ScanOptions(1, Long.MAX_VALUE, false, true);
    try (var rows = new MeteredIterator(VersionTables.union(storage, range))) {
      FlushedCursor cursor = new FlushedCursor(rows, range, Revision.MAX_VALUE, keysOnly);
      for (Key key = cursor.key(); key != null; key = cursor.key()) {
        if (keys.size() == PrunePlan.KEYS_PER_STEP || (rows.isStepFull() && !keys.isEmpty())) {
          return new KeyPage(keys, new KeyRange(key, range.end()));
        }
        keys.add(key);
        cursor.next();
      }
    }
    return new KeyPage(keys, null);
  }
}
