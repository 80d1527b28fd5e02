package io.varve.model.capacity;

import java.util.function.LongSupplier;

/**
 * Decides how much of a bounded table one caller may take. A caller may hold up to nine times as
 * much as the space that is still free. A lone caller gets 90 % of the table, and callers that
 * compete converge on equal parts. The rule comes from Choudhury and Hahne, "Dynamic queue length
 * thresholds for shared-memory packet switches" (1998).
 */
public final class CallerShare {
  private static final int TIMES_FREE = 9;

  private CallerShare() {}

  /**
   * Returns whether a caller may add to a table.
   *
   * @param isAnonymous whether callers do not authenticate; the only caller then gets all the space
   * @param own the caller's part of {@code used}; called only if the table is 90 % full
   */
  public static boolean allows(boolean isAnonymous, long used, long limit, LongSupplier own) {
    long free = limit - used;
    return free > 0
        && (isAnonymous || used / TIMES_FREE < free || own.getAsLong() / TIMES_FREE < free);
  }
}
