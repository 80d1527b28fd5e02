package io.varve.model.history;

import io.varve.model.Key;
import io.varve.model.KeyRange;

/**
 * Collects the safe points that keys need into a bounded number of ranges. A key may get the safe
 * point of a neighbor, but never one that no key under its own rule needs. Not thread-safe.
 */
public final class SafePointSummary {
  private final RangeSummary joined = RangeSummary.ofMaxima();
  private final RangeMap<?> rules;

  /** The highest safe point that was added in each part of {@link #rules}. */
  private final long[] highest;

  /** Begins a summary in which each part of {@code rules} has a retention of its own. */
  public SafePointSummary(RangeMap<?> rules) {
    this.rules = rules;
    this.highest = new long[rules.parts().size()];
  }

  /** Adds the safe point of a key that is not below any key that was added before. */
  public void add(Key key, long revision) {
    joined.add(key, revision);
    int part = rules.indexOf(key);
    highest[part] = Math.max(highest[part], revision);
  }

  /** Adds the safe point of a range that lies after all that were added before. */
  void add(KeyRange range, long revision) {
    joined.add(range, revision);
    for (int part = rules.indexOf(range.first());
        part < highest.length && rules.parts().get(part).range().overlaps(range);
        part++) {
      highest[part] = Math.max(highest[part], revision);
    }
  }

  /** Returns the safe points. Nothing may be added afterward. */
  public SafePoints toSafePoints() {
    return new SafePoints(joined.toMap().combine(rules.withValues(i -> highest[i]), Math::min));
  }
}
