package io.varve.client.admin;

import io.varve.client.VarveKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes the retention settings in effect, and how far back the history reaches.
 *
 * @param historyBytes the estimated size, before compression, of the superseded versions that have
 *     been flushed to SST files
 * @param maxHistoryBytes the upper limit for {@code historyBytes}
 * @param shortened whether any keys have less history than configured, for lack of space
 * @param rules the default rule, followed by the rules for those prefixes that the caller may see
 */
public record RetentionInfo(
    long historyBytes, long maxHistoryBytes, boolean shortened, List<Rule> rules) {
  /**
   * A retention rule, and the history of the keys that it covers. Each key is covered by the rule
   * with the longest matching prefix.
   *
   * @param prefix the prefix of the keys; null for the default rule
   * @param keepAge how long a version is retained after it was superseded
   * @param keepVersions how many of the newest versions of each key are retained regardless of
   *     their age
   * @param oldestRevision the oldest revision at which all keys of this rule can be read; 0 if the
   *     keys can be read at every revision
   * @param oldestTime the time of the oldest revision; null if that revision is 0
   * @param shortened whether the history of these keys is shorter than {@code keepAge} for lack of
   *     space
   */
  public record Rule(
      @Nullable VarveKey prefix,
      Duration keepAge,
      int keepVersions,
      long oldestRevision,
      @Nullable Instant oldestTime,
      boolean shortened) {}
}
