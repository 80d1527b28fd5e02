package io.varve.model.history;

import io.varve.model.Key;
import io.varve.model.KeyRanges;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A prune that was requested with a rule of its own. The rule was turned into revisions then, so it
 * never reaches a version that is written or superseded later.
 *
 * @param number counts the orders that a cluster has logged; 0 for one that is not logged
 * @param prefix the prefix that it names, or null
 * @param keys the keys that it touches, unless a rule for a longer prefix has been added since
 * @param keepVersions newest versions of a key that stay in any case
 * @param cutoff the last revision that was old enough
 * @param upTo the flushed revision at that time; later versions are ignored
 */
public record PruneOrder(
    long number, @Nullable Key prefix, KeyRanges keys, int keepVersions, long cutoff, long upTo) {
  /** Whether this order removes all that {@code other} does. */
  public boolean covers(PruneOrder other) {
    return Objects.equals(prefix, other.prefix)
        && keys.equals(other.keys)
        && keepVersions <= other.keepVersions
        && cutoff >= other.cutoff
        && upTo >= other.upTo;
  }
}
