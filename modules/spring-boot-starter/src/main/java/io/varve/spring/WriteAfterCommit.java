package io.varve.spring;

import io.varve.client.VarveException;
import org.springframework.transaction.HeuristicCompletionException;
import org.springframework.transaction.support.TransactionSynchronization;

/** Performs a write after the transaction of another manager has committed. Not thread-safe. */
final class WriteAfterCommit implements TransactionSynchronization {
  private final Runnable write;
  private boolean isAttempted;

  WriteAfterCommit(Runnable write) {
    this.write = write;
  }

  /**
   * Performs the write. Spring passes an exception from this callback on to the caller of the
   * transaction.
   */
  @Override
  public void afterCommit() {
    isAttempted = true;
    try {
      write.run();
    } catch (VarveException e) {
      // Not a transient exception, because a retry would repeat the transaction that has committed.
      throw new HeuristicCompletionException(HeuristicCompletionException.STATE_MIXED, e);
    }
  }

  /**
   * Performs the write if Spring has skipped {@link #afterCommit}. Spring skips that method if
   * another after-commit callback has thrown, or if this synchronization was registered by such a
   * callback.
   */
  @Override
  public void afterCompletion(int status) {
    if (status == STATUS_COMMITTED && !isAttempted) {
      afterCommit();
    }
  }
}
