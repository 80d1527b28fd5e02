package io.varve.mvcc.coordination;

import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;

/** The errors of locks and queues. */
public final class CoordinationErrors {

  private CoordinationErrors() {}

  public static StoreException jobLost(ResourceName queue, JobId id) {
    return StoreErrors.of(
        ErrorCode.JOB_LOST,
        "This claim of job %s of %s has ended, so nothing was written. The job was finished or canceled, or is delivered again."
            .formatted(id, queue));
  }

  public static StoreException lockLost(ResourceName lock, long token) {
    return StoreErrors.of(
        ErrorCode.LOCK_LOST,
        "Lock %s is not held with token %s. Acquire it again.".formatted(lock, token));
  }

  /**
   * A transaction whose reads are not checked may have missed the writes of the previous holder.
   */
  public static StoreException beganBeforeLock(ResourceName lock) {
    return StoreErrors.malformed(
        "fence",
        "The transaction began before the lock %s was acquired. Acquire the lock first, or use SERIALIZABLE."
            .formatted(lock));
  }

  public static StoreException requestIdUsed() {
    return StoreErrors.of(
        ErrorCode.CALL_FINISHED,
        "The request with this requestId was released. Use a new id for each wait.");
  }
}
