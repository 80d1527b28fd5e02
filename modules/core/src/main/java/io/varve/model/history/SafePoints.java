package io.varve.model.history;

import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;

/**
 * For each key, the oldest revision from which every read of the key gives the correct result
 * despite pruning. Immutable.
 *
 * @param byKey the revisions; 0 where nothing was pruned
 */
public record SafePoints(RangeMap<Long> byKey) {
  public static final SafePoints NONE = new SafePoints(RangeMap.of(0L));

  /** Returns a copy in which the safe points of {@code range} are at least {@code revision}. */
  public SafePoints raise(KeyRange range, long revision) {
    return new SafePoints(byKey.update(range, now -> Math.max(now, revision)));
  }

  /** Returns the higher of the two safe points for each key. */
  public SafePoints raise(SafePoints others) {
    return new SafePoints(byKey.combine(others.byKey, Math::max));
  }

  /** Returns these safe points as a {@link SafePointSummary} joins them, which may raise some. */
  public SafePoints bounded(RangeMap<?> rules) {
    var summary = new SafePointSummary(rules);
    byKey.parts().forEach(part -> summary.add(part.range(), part.value()));
    return summary.toSafePoints();
  }

  /** Returns the keys that cannot be read at {@code revision}. */
  public KeyRanges prunedAt(long revision) {
    return byKey.keysWhere(safePoint -> revision != 0 && safePoint > revision);
  }

  /** Returns a copy in which no safe point is above {@code revision}. */
  public SafePoints atMost(long revision) {
    return new SafePoints(byKey.update(KeyRange.ALL, now -> Math.min(now, revision)));
  }

  /** Returns the oldest revision at which all of {@code range} can be read. */
  public long highest(KeyRange range) {
    return byKey.valuesIn(range).reduce(0L, Math::max);
  }

  /** Returns the oldest revision at which a key of {@code range} can be read. */
  public long lowest(KeyRange range) {
    return byKey.valuesIn(range).reduce(Long.MAX_VALUE, Math::min);
  }

  /**
   * Returns the keys that can be read at {@code revision}. At revision 0, which is the empty store,
   * all keys can be read.
   */
  public KeyRanges exactAt(long revision) {
    return byKey.keysWhere(safePoint -> revision == 0 || safePoint <= revision);
  }
}
