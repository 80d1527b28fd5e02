package io.varve.spring;

import io.varve.client.ClientTransaction;
import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A transaction that Spring has bound to a thread, under its client. Used by that thread. */
final class BoundTransaction extends ResourceHolderSupport implements TransactionSynchronization {
  private final ClientTransaction transaction;
  private @Nullable DataAccessException failure;
  private boolean hasEnded;
  private int savepoints;
  private boolean hasInnerTransaction;
  private @Nullable BoundTransaction outer;

  BoundTransaction(ClientTransaction transaction) {
    this.transaction = transaction;
  }

  /** Returns the transaction of this thread and {@code client}, or null. */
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

  /** Binds this to the thread, in place of a transaction that {@link #isSetAside}. */
  void bind(VarveClient client) {
    outer = (BoundTransaction) TransactionSynchronizationManager.unbindResourceIfPossible(client);
    TransactionSynchronizationManager.bindResource(client, this);
  }

  /** Gives the thread back to the transaction that {@link #bind} has replaced, if any. */
  void restoreOuter(VarveClient client) {
    if (outer != null) {
      TransactionSynchronizationManager.bindResource(client, outer);
    }
  }

  /** Spring calls this when any manager begins a transaction inside this one. */
  @Override
  public void suspend() {
    hasInnerTransaction = true;
  }

  @Override
  public void resume() {
    hasInnerTransaction = false;
  }

  /**
   * Whether the transaction of another manager, such as that of a database, runs inside this one.
   */
  boolean hasInnerTransaction() {
    return hasInnerTransaction;
  }

  /**
   * Whether the listeners of such an inner transaction run now. That transaction has ended for
   * good, so their writes must not be rolled back with this one.
   */
  boolean isSetAside() {
    return hasInnerTransaction && !TransactionSynchronizationManager.isSynchronizationActive();
  }

  ClientTransaction transaction() {
    return transaction;
  }

  /**
   * Translates the failure of a call. After a transient one, a write may or may not be part of the
   * transaction, which then must not commit even if the application catches the exception.
   */
  RuntimeException failed(VarveException e) {
    RuntimeException translated = ExceptionTranslation.uncommitted(e);
    if (translated instanceof TransientDataAccessException uncertain) {
      failure = uncertain;
    }
    return unlessNeverBegun(translated);
  }

  /**
   * Marks a transient failure of the request that begins the transaction. Applications exclude that
   * one from their retries, so that they do not wait through a long outage.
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
   * In a nested transaction, sends the writes at once, so that their errors are thrown within it.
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

  /** Throws the transient failure of an earlier call, if there was one. */
  void requireIntact() {
    if (failure != null) {
      throw unlessNeverBegun(failure);
    }
  }
}
