package io.varve.client;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The retention in force, and how far history reaches.
 *
 * @param historyBytes the estimated size of the flushed superseded versions, before compression
 * @param maxHistoryBytes the bound on that size
 * @param shortened whether any history is shorter than configured for lack of space
 * @param rules the default rule, and then the rules for prefixes that the caller may see
 */
public record RetentionInfo(
    long historyBytes, long maxHistoryBytes, boolean shortened, List<Rule> rules) {
  /**
   * A retention rule, and the history of the keys for which it is the longest match.
   *
   * @param prefix the prefix; null for the default rule
   * @param keepAge how long a version is retained after it was superseded
   * @param keepVersions how many of the newest versions of each key are retained at any age
   * @param oldestRevision the oldest revision at which all of these keys can be read; 0 if any
   * @param oldestTime the time of that revision; null for revision 0
   * @param shortened whether their history is shorter than {@code keepAge} for lack of space
   */
  public record Rule(
      @Nullable VarveKey prefix,
      Duration keepAge,
      int keepVersions,
      long oldestRevision,
      @Nullable Instant oldestTime,
      boolean shortened) {}
}
