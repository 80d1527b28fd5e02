package io.varve.mvcc.prune;

import io.varve.model.KeyRanges;
import io.varve.model.history.Cutoff;
import io.varve.model.history.PruneOrder;

/**
 * A rule of retention, turned into revisions.
 *
 * @param keepVersions how many of the newest versions of a key are kept, unless the size limit of
 *     history removes them
 * @param heavyKeys the keys to which the cutoff by size applies
 */
public record PruneRule(int keepVersions, Cutoff cutoff, KeyRanges heavyKeys) {
  /** A rule that is the same for all keys. */
  public PruneRule(int keepVersions, Cutoff cutoff) {
    this(keepVersions, cutoff, KeyRanges.ALL);
  }

  /** Returns this rule without its cutoff by size. */
  public PruneRule byAgeOnly() {
    return new PruneRule(keepVersions, new Cutoff(cutoff.byAge(), 0));
  }

  PruneRule atMost(long revision) {
    return new PruneRule(keepVersions, cutoff.atMost(revision), heavyKeys);
  }

  static PruneRule of(PruneOrder order) {
    return new PruneRule(order.keepVersions(), new Cutoff(order.cutoff(), 0));
  }
}
