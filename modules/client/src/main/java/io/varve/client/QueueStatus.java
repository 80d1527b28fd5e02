package io.varve.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The number of jobs in each state in a {@link VarveQueue}. The numbers are approximate for a busy
 * queue, because they come from several separate reads.
 *
 * @param ready the number of jobs that are waiting for a consumer
 * @param running the number of jobs that consumers are working on
 * @param delayed the number of jobs that are waiting for a delay to end, for example after a
 *     failure
 * @param deadLetters the number of jobs that have used up their attempts, or were rejected
 * @param oldest the time at which the first job of the queue was added or requeued; null if the
 *     queue has no jobs
 */
public record QueueStatus(
    long ready, long running, long delayed, long deadLetters, @Nullable Instant oldest) {
  /** Returns the total number of ready, running and delayed jobs. Dead letters are not included. */
  public long depth() {
    return ready + running + delayed;
  }
}
