package io.varve.mvcc.gc;

import io.varve.model.history.Cutoff;
import io.varve.model.history.PruneOrder;

/**
 * A rule of retention, turned into revisions.
 *
 * @param keepVersions how many of the newest versions of a key are kept, unless the size limit of
 *     history removes them
 */
public record PruneRule(int keepVersions, Cutoff cutoff) {
  static PruneRule of(PruneOrder order) {
    return new PruneRule(order.keepVersions(), new Cutoff(order.cutoff(), 0));
  }
}
