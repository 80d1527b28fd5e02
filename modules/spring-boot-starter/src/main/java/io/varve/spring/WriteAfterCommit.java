package io.varve.spring;

import io.varve.client.VarveException;
import org.springframework.transaction.HeuristicCompletionException;
import org.springframework.transaction.support.TransactionSynchronization;

/** Makes a write once the transaction of another manager has committed. Used by one thread. */
final class WriteAfterCommit implements TransactionSynchronization {
  private final Runnable write;
  private boolean isAttempted;

  WriteAfterCommit(Runnable write) {
    this.write = write;
  }

  /** Spring passes an exception of this callback to the caller of the transaction. */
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
   * Spring skips {@link #afterCommit} if another such callback has thrown, or has registered this
   * one.
   */
  @Override
  public void afterCompletion(int status) {
    if (status == STATUS_COMMITTED && !isAttempted) {
      afterCommit();
    }
  }
}
