package io.varve.model.history;

import io.varve.model.Key;
import io.varve.model.KeyRanges;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A prune that was requested with its own retention rule. The rule was converted to revisions at
 * the time of the request, so the order never affects a version that is written or superseded
 * later.
 *
 * @param number the sequence number among the orders that a cluster has logged; 0 for an order that
 *     is not logged
 * @param prefix the prefix that the request named, or null
 * @param keys the keys that the order affects, unless a rule for a longer prefix has been added
 *     since
 * @param keepVersions how many of the newest versions of a key are kept in any case
 * @param cutoff the last revision that was old enough to be pruned
 * @param upTo the flushed revision at the time of the request; later versions are ignored
 */
public record PruneOrder(
    long number, @Nullable Key prefix, KeyRanges keys, int keepVersions, long cutoff, long upTo) {
  /** Whether this order removes every version that {@code other} removes. */
  public boolean covers(PruneOrder other) {
    return Objects.equals(prefix, other.prefix)
        && keys.equals(other.keys)
        && keepVersions <= other.keepVersions
        && cutoff >= other.cutoff
        && upTo >= other.upTo;
  }
}
