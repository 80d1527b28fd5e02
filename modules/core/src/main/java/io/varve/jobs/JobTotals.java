package io.varve.jobs;

import org.jspecify.annotations.Nullable;

/**
 * The runs of a job since the start, added up.
 *
 * @param runs runs that succeeded
 * @param failures runs that failed
 * @param work the results of the successful runs, added up
 * @param lastError what the last run threw, or null if it succeeded or the store was reopened since
 * @param <R> the result of a run
 */
public record JobTotals<R>(long runs, long failures, R work, @Nullable String lastError) {
  /** The totals of a single run. */
  public static <R> JobTotals<R> of(R result) {
    return new JobTotals<>(1, 0, result, null);
  }
}
