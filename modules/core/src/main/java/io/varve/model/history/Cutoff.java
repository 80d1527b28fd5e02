package io.varve.model.history;

/**
 * Up to which revisions the superseded versions of a range may be removed.
 *
 * @param byAge versions superseded up to here go, unless keep-versions retains them
 * @param bySize versions superseded up to here go, whatever the rule says
 */
public record Cutoff(long byAge, long bySize) {
  public static final Cutoff NONE = new Cutoff(0, 0);

  /** No version that was superseded above this revision may go. */
  public long highest() {
    return Math.max(byAge, bySize);
  }

  /** Returns this cutoff with neither revision above {@code revision}. */
  public Cutoff atMost(long revision) {
    return new Cutoff(Math.min(byAge, revision), Math.min(bySize, revision));
  }
}
