package io.varve.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The numbers of the jobs of a {@link VarveQueue}. They come from several reads, so those of a busy
 * queue are approximate.
 *
 * @param ready the jobs that wait for a consumer
 * @param running the jobs that consumers work on
 * @param delayed the jobs that wait for the end of a delay, as after a failure
 * @param deadLetters the jobs that have used up their attempts, or were rejected
 * @param oldest when the first job of the queue was added or requeued; null if there is none
 */
public record QueueStatus(
    long ready, long running, long delayed, long deadLetters, @Nullable Instant oldest) {
  /** Returns the number of jobs that are neither acknowledged nor dead letters. */
  public long depth() {
    return ready + running + delayed;
  }
}
