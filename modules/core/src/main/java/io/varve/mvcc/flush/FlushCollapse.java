package io.varve.mvcc.flush;

import io.varve.memtable.ImmutableMemTables;
import io.varve.memtable.ImmutableMemTables.KeyVisitor;
import io.varve.memtable.VersionNode;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import io.varve.model.history.RangeMap;
import io.varve.model.history.SafePointSummary;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.prune.PruneRule;
import io.varve.mvcc.prune.PruneSafePoint;
import io.varve.mvcc.prune.RetentionFilter;
import io.varve.mvcc.read.HeldRevisions;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides which versions a flush leaves out, since the rules no longer keep them. Thread-safe.
 *
 * @param snapshots for each key, the revisions in use
 */
record FlushCollapse(
    RangeMap<PruneRule> rules, Function<Key, long[]> snapshots, PruneSafePoint safePoint) {
  /**
   * Returns the plan for omitting versions of these memtables, or null if all versions must be
   * kept. Stores and publishes the safe points that the plan requires.
   *
   * @param heldBefore revisions that must stay readable although they may be no longer in use
   */
  static @Nullable FlushCollapse plan(
      ImmutableMemTables immutable,
      RangeMap<PruneRule> rules,
      PruneSafePoint safePoint,
      HeldRevisions heldBefore) {
    if (rules
        .valuesIn(KeyRange.ALL)
        .allMatch(rule -> rule.cutoff().byAge() < immutable.firstRevision())) {
      return null;
    }
    HeldRevisions held = heldBefore.plus(safePoint.held());
    SafePoints needed = new FlushCollapse(rules, held.byKey(), safePoint).safePointsFor(immutable);
    if (needed.equals(SafePoints.NONE)) {
      return null;
    }
    HeldRevisions later = safePoint.raise(needed, immutable.lastRevision());
    return new FlushCollapse(rules, held.plus(later).byKey(), safePoint);
  }

  private SafePoints safePointsFor(ImmutableMemTables immutable) {
    var lower = new SafePointSummary(rules);
    var upper = new SafePointSummary(rules);
    immutable.forEachKey(raising(lower), raising(upper));
    return lower.toSafePoints().raise(upper.toSafePoints());
  }

  private KeyVisitor raising(SafePointSummary safePoints) {
    return (key, newestFirst) -> {
      long needed = newestFirst.size() > 1 ? forEachKept(key, newestFirst, _ -> {}) : 0;
      if (needed > 0) {
        safePoints.add(key, needed);
      }
    };
  }

  /**
   * Passes on the versions of a key that are kept. Returns the safe point that omitting the other
   * versions requires.
   */
  long forEachKept(Key key, List<VersionNode> newestFirst, Consumer<VersionNode> kept) {
    // Only prune knows which keys the size limit spares.
    var filter = new RetentionFilter(rules.get(key).byAgeOnly(), snapshots.apply(key));
    for (VersionNode version : newestFirst) {
      Value value = version.value();
      if (!filter.drops(version.revision(), value == null ? 0 : value.renewedRevision(), false)) {
        kept.accept(version);
      }
    }
    return filter.safePoint();
  }
}
