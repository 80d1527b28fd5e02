package io.varve.spring;

import io.varve.client.VarveException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.springframework.transaction.HeuristicCompletionException;
import org.springframework.transaction.support.TransactionSynchronization;

/** Performs a write after the transaction of another manager has committed. Not thread-safe. */
final class WriteAfterCommit implements TransactionSynchronization {
  private final Runnable write;

  /** The savepoints that came after the write. A rollback to any other savepoint undoes it. */
  private final Set<Object> laterSavepoints = Collections.newSetFromMap(new IdentityHashMap<>());

  private boolean isRolledBack;
  private boolean isAttempted;

  WriteAfterCommit(Runnable write) {
    this.write = write;
  }

  @Override
  public void savepoint(Object savepoint) {
    laterSavepoints.add(savepoint);
  }

  @Override
  public void savepointRollback(Object savepoint) {
    isRolledBack |= !laterSavepoints.contains(savepoint);
  }

  /**
   * Performs the write. Spring passes an exception from this callback on to the caller of the
   * transaction.
   */
  @Override
  public void afterCommit() {
    if (isRolledBack) {
      return;
    }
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
