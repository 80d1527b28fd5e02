package io.varve.client.admin;

import io.varve.client.VarveKey;
import java.util.List;

/**
 * The contents of a folder, as far as the caller may read them. Sizes are bytes before compression,
 * and the numbers of a large folder are estimates.
 *
 * @param total the sum of all items, listed or not
 * @param items the largest items, the largest first
 * @param more whether there are further items
 */
public record UsageReport(Usage total, List<Item> items, boolean more) {
  /**
   * A folder, or a single key or queue.
   *
   * @param name the prefix of the folder, which ends with {@code /} or {@code :}, or else the whole
   *     name
   * @param usage the contents of the item
   */
  public record Item(VarveKey name, Usage usage) {}

  /**
   * Keys, history and jobs.
   *
   * @param keys the number of live keys
   * @param liveBytes the size of these keys and their values
   * @param historyBytes the size of the older versions
   * @param jobs the number of jobs, including dead letters
   * @param jobBytes the size of these jobs
   */
  public record Usage(long keys, long liveBytes, long historyBytes, long jobs, long jobBytes) {}
}
