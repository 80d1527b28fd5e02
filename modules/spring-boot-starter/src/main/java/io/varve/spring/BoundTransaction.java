package io.varve.spring;

import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.VarveTransaction;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A transaction that Spring has bound to a thread, with its client as the resource key. Only that
 * thread uses this object.
 */
final class BoundTransaction extends ResourceHolderSupport implements TransactionSynchronization {
  private final VarveTransaction transaction;
  private @Nullable DataAccessException failure;
  private boolean hasEnded;
  private boolean isCommitted;
  private int savepoints;
  private boolean hasInnerTransaction;
  private @Nullable BoundTransaction outer;

  BoundTransaction(VarveTransaction transaction) {
    this.transaction = transaction;
  }

  /**
   * Returns the transaction that this thread has for {@code client}, or null if the thread has no
   * such transaction.
   */
  static @Nullable BoundTransaction of(VarveClient client) {
    return TransactionSynchronizationManager.getResource(client) instanceof BoundTransaction bound
            && !bound.isSetAside()
        ? bound
        : null;
  }

  /** Runs {@code work} as if this thread had no transaction of {@code client}. */
  static void outside(VarveClient client, Runnable work) {
    Object bound = TransactionSynchronizationManager.unbindResourceIfPossible(client);
    try {
      work.run();
    } finally {
      if (bound != null) {
        TransactionSynchronizationManager.bindResource(client, bound);
      }
    }
  }

  /**
   * Binds this transaction to the thread. It replaces an outer transaction that is {@linkplain
   * #isSetAside set aside}, if such a transaction exists.
   */
  void bind(VarveClient client) {
    outer = (BoundTransaction) TransactionSynchronizationManager.unbindResourceIfPossible(client);
    TransactionSynchronizationManager.bindResource(client, this);
  }

  /**
   * Binds the outer transaction to the thread again, if {@link #bind} has replaced an outer
   * transaction.
   */
  void restoreOuter(VarveClient client) {
    if (outer != null) {
      TransactionSynchronizationManager.bindResource(client, outer);
    }
  }

  /**
   * Spring calls this method when any transaction manager begins a transaction inside this
   * transaction.
   */
  @Override
  public void suspend() {
    hasInnerTransaction = true;
  }

  @Override
  public void resume() {
    hasInnerTransaction = false;
  }

  /**
   * Returns whether a transaction of another manager, such as a database transaction, is running
   * inside this transaction.
   */
  boolean hasInnerTransaction() {
    return hasInnerTransaction;
  }

  /**
   * Returns whether the completion listeners of another manager's inner transaction are running
   * now. The writes of these listeners must not be rolled back with this transaction, because the
   * inner transaction has already ended.
   */
  boolean isSetAside() {
    return hasInnerTransaction && !TransactionSynchronizationManager.isSynchronizationActive();
  }

  VarveTransaction transaction() {
    return transaction;
  }

  /**
   * Translates the failure of a call. After a transient failure, it is unknown whether a write is
   * part of the transaction. The transaction is therefore marked so that it cannot commit, even if
   * the application catches the exception.
   */
  RuntimeException failed(VarveException e) {
    RuntimeException translated = ExceptionTranslation.uncommitted(e);
    if (translated instanceof TransientDataAccessException uncertain) {
      failure = uncertain;
    }
    return unlessNeverBegun(translated);
  }

  /**
   * Wraps a transient failure in {@link CannotCreateTransactionException} if the transaction has
   * not begun on the server. Applications exclude that exception from their retries, so that they
   * do not wait through a long outage.
   */
  RuntimeException unlessNeverBegun(RuntimeException translated) {
    return translated instanceof TransientDataAccessException && !transaction.hasSnapshot()
        ? new CannotCreateTransactionException(
            "Cannot begin a Varve transaction. " + translated.getMessage(), translated)
        : translated;
  }

  void countSavepoints(int more) {
    savepoints += more;
  }

  /**
   * Sends the buffered writes immediately if a nested transaction is open, so that their errors are
   * thrown inside the nested transaction.
   */
  void afterWrite() {
    if (savepoints > 0) {
      transaction.flush();
    }
  }

  void end() {
    hasEnded = true;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  void markCommitted() {
    isCommitted = true;
  }

  /** Whether this transaction has ended, and is not known to have committed. */
  boolean hasFailed() {
    return hasEnded && !isCommitted;
  }

  /** Rethrows the transient failure of an earlier call, if a call has failed in that way. */
  void requireIntact() {
    if (failure != null) {
      throw unlessNeverBegun(failure);
    }
  }
}
