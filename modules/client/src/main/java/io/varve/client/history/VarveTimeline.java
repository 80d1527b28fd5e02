package io.varve.client.history;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A histogram of the commits that wrote to a range of keys. Only commits whose versions are still
 * retained are counted.
 *
 * @param commits the total number of commits in all buckets
 * @param oldestRevision the oldest revision at which the range can be read without a hold; commits
 *     up to this revision may be missing from the counts
 * @param buckets the counts for periods of equal length, oldest first
 * @param partial whether the server stopped counting early, because the range has too many versions
 */
public record VarveTimeline(
    long commits, long oldestRevision, List<Bucket> buckets, boolean partial) {
  public VarveTimeline {
    buckets = List.copyOf(buckets);
  }

  /**
   * The commits in one period of a timeline.
   *
   * @param from the start of the period, exclusive
   * @param to the end of the period, inclusive
   * @param commits the number of commits in the period
   * @param lastRevision the revision of the last commit in the period, or null if the period has no
   *     commits
   */
  public record Bucket(Instant from, Instant to, long commits, @Nullable Long lastRevision) {}
}
