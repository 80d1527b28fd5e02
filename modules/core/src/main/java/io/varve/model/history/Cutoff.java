package io.varve.model.history;

/**
 * The revisions up to which the superseded versions of a range may be removed.
 *
 * @param byAge versions that were superseded up to this revision are removed, unless keep-versions
 *     retains them
 * @param bySize versions that were superseded up to this revision are removed, whatever the
 *     retention rule says
 */
public record Cutoff(long byAge, long bySize) {
  public static final Cutoff NONE = new Cutoff(0, 0);

  /**
   * Returns the higher of the two revisions. No version that was superseded above that revision may
   * be removed.
   */
  public long highest() {
    return Math.max(byAge, bySize);
  }

  /** Returns this cutoff with neither revision above {@code revision}. */
  public Cutoff atMost(long revision) {
    return new Cutoff(Math.min(byAge, revision), Math.min(bySize, revision));
  }
}
