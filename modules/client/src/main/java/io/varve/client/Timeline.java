package io.varve.client;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commits of a range over time, as far as their versions are retained.
 *
 * @param commits the number of commits in all buckets
 * @param oldestRevision the oldest revision at which the range is readable without a hold; commits
 *     up to it may be missing
 * @param buckets equal periods, oldest first
 * @param partial whether the server stopped counting, since the range has too many versions
 */
public record Timeline(long commits, long oldestRevision, List<Bucket> buckets, boolean partial) {
  public Timeline {
    buckets = List.copyOf(buckets);
  }

  /**
   * The commits within a period.
   *
   * @param from the start, exclusive
   * @param to the end, inclusive
   * @param commits the number of commits
   * @param lastRevision the revision of the last commit; null if there is none
   */
  public record Bucket(Instant from, Instant to, long commits, @Nullable Long lastRevision) {}
}
