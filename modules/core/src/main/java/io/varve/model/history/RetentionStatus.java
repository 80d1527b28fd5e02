package io.varve.model.history;

import io.varve.model.KeyRange;
import io.varve.model.Revision;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The retention in force, and how far history reaches.
 *
 * @param policy the logged policy
 * @param maxHistoryBytes the bound of the policy, or else the default of this node
 * @param ranges the ranges of the policy, in the order of their keys
 */
public record RetentionStatus(RetentionPolicy policy, long maxHistoryBytes, List<Range> ranges) {
  /**
   * The history of consecutive keys under one rule.
   *
   * @param oldestRevision the oldest revision at which all keys of the range can be read; 0 if
   *     nothing was pruned
   * @param oldestTime when that revision was committed; null for revision 0
   * @param historyBytes estimated bytes of their flushed superseded versions, uncompressed
   * @param isShortened whether versions younger than keep-age were removed because the history
   *     exceeded its size limit
   */
  public record Range(
      KeyRange keys,
      RetentionPolicy.Applied rule,
      Revision oldestRevision,
      @Nullable Instant oldestTime,
      long historyBytes,
      boolean isShortened) {}

  /** Estimated bytes of all flushed superseded versions, uncompressed. */
  public long historyBytes() {
    return ranges.stream().mapToLong(Range::historyBytes).sum();
  }
}
