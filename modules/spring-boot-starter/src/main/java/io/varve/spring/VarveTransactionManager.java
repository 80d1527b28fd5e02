package io.varve.spring;

import static java.util.Objects.requireNonNull;

import io.varve.client.CommitOutcome;
import io.varve.client.TransactionOptions;
import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.VarveTransaction;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.SavepointManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.SmartTransactionObject;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/**
 * A Spring transaction manager for Varve. A {@link VarveTemplate} that uses the same client takes
 * part in the transactions of this manager. All propagation modes, timeouts and read-only
 * transactions are supported. The isolation level {@code SERIALIZABLE} maps to Varve's serializable
 * isolation, and all weaker levels map to snapshot isolation. Thread-safe.
 *
 * <p>A conflict throws {@link org.springframework.dao.OptimisticLockingFailureException}, and only
 * {@link RetryTransaction} retries the transaction. If it is unknown whether a commit was applied,
 * the manager throws {@link org.springframework.transaction.HeuristicCompletionException}.
 */
public final class VarveTransactionManager extends AbstractPlatformTransactionManager {
  private static final int MAX_LABEL_CHARS = 128;
  private static final long serialVersionUID = 1L;

  private final transient VarveClient client;

  /** Creates a manager for the transactions of {@code client}. */
  public VarveTransactionManager(VarveClient client) {
    this.client = client;
    setNestedTransactionAllowed(true);
  }

  /**
   * Throws if the current thread is in a Varve transaction. This check prevents a direct write
   * through {@link VarveClient} from bypassing that transaction. The starter installs the check
   * with {@link VarveClient.Builder#beforeWrite}. If you build the client yourself, install the
   * check in the same way.
   *
   * @throws IllegalTransactionStateException if the current thread is in a transaction of a {@code
   *     VarveTransactionManager}
   */
  public static void requireNoTransaction() {
    for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
      if (resource instanceof BoundTransaction bound && !bound.isSetAside()) {
        throw new IllegalTransactionStateException(
            "VarveClient would commit this write at once, outside the current transaction. Write"
                + " with VarveTemplate, or suspend the transaction with propagation"
                + " NOT_SUPPORTED.");
      }
    }
  }

  @Override
  protected Object doGetTransaction() {
    return new TransactionObject(BoundTransaction.of(client));
  }

  @Override
  protected boolean isExistingTransaction(Object transaction) {
    return ((TransactionObject) transaction).bound != null;
  }

  @Override
  protected void doBegin(Object transaction, TransactionDefinition definition) {
    var bound = new BoundTransaction(client.begin(options(definition)));
    ((TransactionObject) transaction).bound = bound;
    bound.bind(client);
    RetryInterceptor.noteBegun(bound);
  }

  @Override
  protected void prepareSynchronization(
      DefaultTransactionStatus status, TransactionDefinition definition) {
    super.prepareSynchronization(status, definition);
    if (status.isNewTransaction() && status.isNewSynchronization()) {
      TransactionSynchronizationManager.registerSynchronization(
          ((TransactionObject) status.getTransaction()).bound());
    }
  }

  @Override
  protected void doCleanupAfterCompletion(Object transaction) {
    ((TransactionObject) transaction).bound().restoreOuter(client);
  }

  private TransactionOptions options(TransactionDefinition definition) {
    TransactionOptions.Isolation isolation =
        switch (definition.getIsolationLevel()) {
          case TransactionDefinition.ISOLATION_DEFAULT -> null;
          case TransactionDefinition.ISOLATION_SERIALIZABLE ->
              TransactionOptions.Isolation.SERIALIZABLE;
          default -> TransactionOptions.Isolation.SNAPSHOT;
        };
    int seconds = determineTimeout(definition);
    Duration timeout =
        seconds == TransactionDefinition.TIMEOUT_DEFAULT ? null : Duration.ofSeconds(seconds);
    String label = label(definition);
    label = label.substring(0, Math.min(label.length(), MAX_LABEL_CHARS));
    return new TransactionOptions(isolation, definition.isReadOnly(), timeout, label, null);
  }

  /** Every transaction gets a label, because those with one label take turns after a conflict. */
  private static String label(TransactionDefinition definition) {
    if (definition instanceof TransactionAttribute attribute && !attribute.getLabels().isEmpty()) {
      return attribute.getLabels().iterator().next();
    }
    String name = definition.getName();
    if (name == null) {
      return ClassUtils.getShortName(TransactionTemplate.class);
    }
    // The name of a method begins with its package, which each commit would store.
    return name.substring(name.lastIndexOf('.', name.lastIndexOf('.') - 1) + 1);
  }

  @Override
  protected Object doSuspend(Object transaction) {
    ((TransactionObject) transaction).bound = null;
    return TransactionSynchronizationManager.unbindResource(client);
  }

  @Override
  protected void doResume(@Nullable Object transaction, Object suspended) {
    TransactionSynchronizationManager.bindResource(client, suspended);
  }

  @Override
  protected void doCommit(DefaultTransactionStatus status) {
    BoundTransaction bound = unbind(status);
    CommitOutcome outcome;
    try (VarveTransaction transaction = bound.transaction()) {
      bound.requireIntact();
      outcome = transaction.commit();
    } catch (VarveException e) {
      throw bound.unlessNeverBegun(ExceptionTranslation.of(e));
    }
    if (outcome instanceof CommitOutcome.Conflicted conflicted) {
      throw ExceptionTranslation.rolledBack(conflicted.problem());
    } else if (outcome instanceof CommitOutcome.RolledBack rolledBack) {
      throw ExceptionTranslation.rolledBack(rolledBack.problem());
    }
    bound.markCommitted();
  }

  /**
   * Rolls back without throwing, because an exception here would hide the application's exception.
   * If the rollback request fails, the transaction expires on the server.
   */
  @Override
  protected void doRollback(DefaultTransactionStatus status) {
    unbind(status).transaction().close();
  }

  /**
   * Unbinds the transaction from the thread before Spring runs the after-commit callbacks.
   * Otherwise a call from such a callback would reach the finished transaction and fail with a
   * transient exception, and a retry would commit the work a second time.
   */
  private BoundTransaction unbind(DefaultTransactionStatus status) {
    TransactionSynchronizationManager.unbindResourceIfPossible(client);
    BoundTransaction bound = ((TransactionObject) status.getTransaction()).bound();
    bound.end();
    return bound;
  }

  @Override
  protected void doSetRollbackOnly(DefaultTransactionStatus status) {
    ((TransactionObject) status.getTransaction()).bound().setRollbackOnly();
  }

  /** The transaction object that Spring keeps for each call of a transactional method. */
  private static final class TransactionObject implements SmartTransactionObject, SavepointManager {
    private @Nullable BoundTransaction bound;

    private record Savepoint(int number, boolean isRollbackOnly) {}

    TransactionObject(@Nullable BoundTransaction bound) {
      this.bound = bound;
    }

    BoundTransaction bound() {
      return requireNonNull(bound);
    }

    @Override
    public boolean isRollbackOnly() {
      return bound().isRollbackOnly();
    }

    @Override
    public void flush() {
      try {
        bound().transaction().flush();
      } catch (VarveException e) {
        throw bound().failed(e);
      }
    }

    @Override
    public Object createSavepoint() {
      try {
        var savepoint = new Savepoint(bound().transaction().savepoint(), isRollbackOnly());
        bound().countSavepoints(1);
        return savepoint;
      } catch (VarveException e) {
        throw bound().failed(e);
      }
    }

    @Override
    public void rollbackToSavepoint(Object object) {
      Savepoint savepoint = (Savepoint) object;
      try {
        bound().transaction().rollbackTo(savepoint.number());
      } catch (VarveException e) {
        bound().setRollbackOnly();
        throw bound().failed(e);
      }
      if (!savepoint.isRollbackOnly()) {
        bound().resetRollbackOnly();
      }
    }

    @Override
    public void releaseSavepoint(Object savepoint) {
      bound().countSavepoints(-1); // the server releases savepoints with their transaction
    }
  }
}
