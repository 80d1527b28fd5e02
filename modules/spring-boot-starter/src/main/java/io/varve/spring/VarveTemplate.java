package io.varve.spring;

import io.varve.client.ConditionalTransaction;
import io.varve.client.EntryReader;
import io.varve.client.Scan;
import io.varve.client.TransactionView;
import io.varve.client.TransactionWork;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads and writes in the current transaction of a {@link VarveTransactionManager}. Without one,
 * each call commits by itself. Thread-safe.
 *
 * <p>Calls throw Spring's exceptions in place of {@link VarveException}. After a {@link
 * org.springframework.dao.TransientDataAccessException}, nothing was committed. A write in the
 * transaction of another manager throws {@link IllegalTransactionStateException}, because that
 * transaction could not roll it back. A write in a {@code @TransactionalEventListener} that runs
 * after the commit or the rollback, of any manager, commits by itself.
 */
public final class VarveTemplate implements EntryReader {
  private final VarveClient client;

  /** Creates a template that joins the transactions of the manager with the same client. */
  public VarveTemplate(VarveClient client) {
    this.client = client;
  }

  @Override
  public Optional<VarveEntry> get(VarveKey key) {
    return read(reader -> reader.get(key));
  }

  @Override
  public <T> Optional<T> get(String key, Class<T> type) {
    return read(reader -> reader.get(key, type));
  }

  @Override
  public Map<VarveKey, VarveEntry> getAllByKey(Collection<VarveKey> keys) {
    return read(reader -> reader.getAllByKey(keys));
  }

  @Override
  public Stream<VarveEntry> scan(Scan scan) {
    return translatingPages(read(reader -> reader.scan(scan)));
  }

  @Override
  public Stream<VarveKey> keys(Scan scan) {
    return translatingPages(read(reader -> reader.keys(scan)));
  }

  @Override
  public long count(Scan range) {
    return read(reader -> reader.count(range));
  }

  @Override
  public <T> T fromJson(VarveValue value, Class<T> type) {
    return read(reader -> reader.fromJson(value, type));
  }

  @Override
  public JsonMapper jsonMapper() {
    return client.jsonMapper();
  }

  /** Writes a text. */
  public void put(String key, String text) {
    put(key, VarveValue.text(text));
  }

  /** Writes a value. */
  public void put(String key, VarveValue value) {
    write(transaction -> transaction.put(key, value), () -> client.put(key, value));
  }

  /** Writes an object as JSON. */
  public void putJson(String key, Object value) {
    put(key, translating(() -> client.toJson(value)));
  }

  /**
   * Adds a job to a queue: a {@link VarveValue} as it is, and any other object as JSON. In a
   * transaction of Varve, the job is part of the commit. In the transaction of another manager, the
   * job is added after the commit, and is lost if that fails.
   *
   * @throws IllegalArgumentException if the name is invalid, or the value has an expiry
   */
  public void enqueue(String queue, Object job) {
    VarveOperation addition =
        client.queue(queue).addition(job instanceof VarveValue value ? value : client.toJson(job));
    Runnable alone = () -> client.run(ConditionalTransaction.of(addition));
    BoundTransaction bound = BoundTransaction.of(client);
    if ((bound == null || bound.hasInnerTransaction())
        && TransactionSynchronizationManager.isActualTransactionActive()
        && TransactionSynchronizationManager.isSynchronizationActive()) {
      TransactionSynchronizationManager.registerSynchronization(
          new WriteAfterCommit(() -> BoundTransaction.outside(client, alone)));
    } else {
      write(transaction -> transaction.run(addition), alone);
    }
  }

  /** Removes a key, if it exists. */
  public void delete(String key) {
    write(transaction -> transaction.delete(key), () -> client.delete(key));
  }

  /**
   * Replaces a JSON value with the result of {@code function}, and returns the result. Returns
   * empty, and writes nothing, if the key does not exist.
   */
  public <T> Optional<T> update(String key, Class<T> type, UnaryOperator<T> function) {
    return execute(transaction -> transaction.update(key, type, function));
  }

  /**
   * Runs {@code work} in the current transaction. Without one, runs it as {@link
   * VarveClient#transact} does: in a transaction of its own, and again after each conflict. The
   * work must use its argument, not this template, and must not catch a {@link VarveException}.
   */
  public <T extends @Nullable Object, E extends Exception> T execute(TransactionWork<T, E> work)
      throws E {
    BoundTransaction bound = transactionForWrite();
    try {
      if (bound == null) {
        return client.transact(work);
      }
      T result = work.run(bound.transaction());
      bound.afterWrite();
      return result;
    } catch (VarveException e) {
      throw translate(e);
    }
  }

  private <T> T read(Function<EntryReader, T> call) {
    BoundTransaction bound = BoundTransaction.of(client);
    return translating(() -> call.apply(bound == null ? client : bound.transaction()));
  }

  private void write(Consumer<TransactionView> inTransaction, Runnable alone) {
    BoundTransaction bound = transactionForWrite();
    try {
      if (bound == null) {
        alone.run();
      } else {
        inTransaction.accept(bound.transaction());
        bound.afterWrite();
      }
    } catch (VarveException e) {
      throw translate(e);
    }
  }

  private @Nullable BoundTransaction transactionForWrite() {
    BoundTransaction bound = BoundTransaction.of(client);
    // Spring ends the synchronization before it calls the listeners of a completed transaction.
    if (bound == null
        && TransactionSynchronizationManager.isActualTransactionActive()
        && TransactionSynchronizationManager.isSynchronizationActive()) {
      throw new IllegalTransactionStateException(
          "The current transaction cannot include a write to Varve: it belongs to another"
              + " transaction manager, or has ended. Write in a @TransactionalEventListener, which"
              + " runs after the commit, or begin a transaction with a VarveTransactionManager.");
    }
    return bound;
  }

  private <T> T translating(Supplier<T> call) {
    try {
      return call.get();
    } catch (VarveException e) {
      throw translate(e);
    }
  }

  /** A stream fetches its pages while it is read, and can fail then. */
  private <T> Stream<T> translatingPages(Stream<T> stream) {
    BoundTransaction bound = BoundTransaction.of(client);
    Spliterator<T> source = stream.spliterator();
    return StreamSupport.stream(
        new Spliterators.AbstractSpliterator<T>(Long.MAX_VALUE, Spliterator.ORDERED) {
          @Override
          public boolean tryAdvance(Consumer<? super T> action) {
            if (bound != null && bound.hasEnded()) {
              throw new IllegalTransactionStateException(
                  "The transaction of this stream has ended. Read the stream inside it, as with"
                      + " toList().");
            }
            return translating(() -> source.tryAdvance(action));
          }
        },
        false);
  }

  private RuntimeException translate(VarveException e) {
    BoundTransaction bound = BoundTransaction.of(client);
    return bound == null ? ExceptionTranslation.of(e) : bound.failed(e);
  }
}
