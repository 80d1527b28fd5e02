package io.varve.mvcc.gc;

import io.varve.model.history.Cutoff;
import io.varve.model.history.PruneOrder;

/**
 * A rule of retention, turned into revisions.
 *
 * @param keepVersions newest versions of a key that stay unless their size forbids it
 */
public record PruneRule(int keepVersions, Cutoff cutoff) {
  static PruneRule of(PruneOrder order) {
    return new PruneRule(order.keepVersions(), new Cutoff(order.cutoff(), 0));
  }
}
