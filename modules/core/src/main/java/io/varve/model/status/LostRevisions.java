package io.varve.model.status;

import io.varve.model.Revision;

/**
 * Revisions that may have been visible and were lost in a crash or replaced by a restore.
 *
 * @param above the last revision that was recovered
 * @param upTo the last revision that may have been lost
 */
public record LostRevisions(Revision above, Revision upTo) {
  public boolean contains(long revision) {
    return revision > above.value() && revision <= upTo.value();
  }
}
