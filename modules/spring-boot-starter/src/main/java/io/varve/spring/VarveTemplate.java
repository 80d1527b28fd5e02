package io.varve.spring;

import io.varve.client.ConditionalTransaction;
import io.varve.client.EntryReader;
import io.varve.client.TransactionView;
import io.varve.client.TransactionWork;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import java.time.Instant;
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
 * Reads and writes keys within the current transaction of a {@link VarveTransactionManager}. If no
 * transaction is active, each write commits immediately. Thread-safe.
 *
 * <p>The methods throw Spring's exceptions instead of {@link VarveException}. A {@link
 * org.springframework.dao.TransientDataAccessException} means that nothing was committed, so the
 * work can be retried.
 *
 * <p>A write inside the transaction of another manager, such as a database transaction, throws
 * {@link IllegalTransactionStateException}, because that transaction could not roll the write back.
 * A write in a {@code @TransactionalEventListener} that runs after a commit or a rollback is
 * allowed for any manager, and commits immediately.
 */
public final class VarveTemplate implements EntryReader {
  private final VarveClient client;

  /** The state that a result of {@link #at} reads; null for an ordinary template. */
  private final @Nullable EntryReader past;

  /**
   * Creates a template that takes part in the transactions of the {@link VarveTransactionManager}
   * that uses the same client.
   */
  public VarveTemplate(VarveClient client) {
    this(client, null);
  }

  private VarveTemplate(VarveClient client, @Nullable EntryReader past) {
    this.client = client;
    this.past = past;
  }

  /**
   * Returns a reader of the state at a revision. The reader is not part of any transaction, and
   * fails if the retention no longer covers the revision.
   */
  public EntryReader at(long revision) {
    return new VarveTemplate(client, client.at(revision));
  }

  /** Returns a reader of the state at a time; see {@link #at(long)}. */
  public EntryReader at(Instant time) {
    return new VarveTemplate(client, client.at(time));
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
  public Stream<VarveEntry> scan(VarveScan scan) {
    return translatingPages(read(reader -> reader.scan(scan)));
  }

  @Override
  public Stream<VarveKey> keys(VarveScan scan) {
    return translatingPages(read(reader -> reader.keys(scan)));
  }

  @Override
  public long count(VarveScan range) {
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

  /** Writes a string to a key, as UTF-8 text. */
  public void put(String key, String text) {
    put(key, VarveValue.text(text));
  }

  /** Writes a value to a key. */
  public void put(String key, VarveValue value) {
    write(transaction -> transaction.put(key, value), () -> client.put(key, value));
  }

  /** Converts an object to JSON, and writes the JSON to a key. */
  public void putJson(String key, Object value) {
    put(key, toJson(value));
  }

  /**
   * Writes to a new key that ends with the revision of the commit; see {@link
   * TransactionView#append}. A string is stored as UTF-8 text, a {@link VarveValue} is stored
   * unchanged, and any other object is converted to JSON.
   */
  public void append(String prefix, Object value) {
    VarveValue stored = value instanceof String text ? VarveValue.text(text) : toValue(value);
    write(
        transaction -> transaction.append(prefix, stored),
        () -> client.run(ConditionalTransaction.of(VarveOperation.append(prefix, stored))));
  }

  private VarveValue toValue(Object object) {
    return object instanceof VarveValue value ? value : toJson(object);
  }

  /**
   * Adds a job to a queue. A {@link VarveValue} is stored unchanged, and any other object is
   * converted to JSON.
   *
   * <p>In a Varve transaction, the job is committed atomically with the other writes. In the
   * transaction of another manager, the job is added after that transaction has committed. If
   * adding the job fails at that point, the job is lost.
   *
   * @throws IllegalArgumentException if the name of the queue is invalid, or if the value has an
   *     expiry
   */
  public void enqueue(String queue, Object job) {
    VarveOperation addition = client.queue(queue).addition(toValue(job));
    Runnable alone = () -> client.run(ConditionalTransaction.of(addition));
    BoundTransaction bound = BoundTransaction.of(client);
    if ((bound == null || bound.hasInnerTransaction()) && isInAnyTransaction()) {
      TransactionSynchronizationManager.registerSynchronization(
          new WriteAfterCommit(() -> BoundTransaction.outside(client, alone)));
    } else {
      write(transaction -> transaction.run(addition), alone);
    }
  }

  /**
   * Adds to the decimal integer in a key without conflicting on that key; see {@link
   * TransactionView#increment}.
   */
  public void increment(String key, long delta) {
    write(
        transaction -> transaction.increment(key, delta),
        () -> client.run(ConditionalTransaction.of(VarveOperation.increment(key, delta))));
  }

  /** Deletes a key. If the key does not exist, this method has no effect. */
  public void delete(String key) {
    write(transaction -> transaction.delete(key), () -> client.delete(key));
  }

  /**
   * Reads the JSON value of a key, applies {@code function} to the value, and writes the result
   * back.
   *
   * @return the new value, or an empty result if the key does not exist, in which case nothing is
   *     written
   */
  public <T> Optional<T> update(String key, Class<T> type, UnaryOperator<T> function) {
    return execute(transaction -> transaction.update(key, type, function));
  }

  /**
   * Runs {@code work} in the current transaction, and returns the result of the work. If no
   * transaction is active, this method behaves like {@link VarveClient#transact}: it runs the work
   * in a new transaction, and runs the work again after each conflict.
   *
   * <p>The work must read and write through the {@link TransactionView} that it receives, and not
   * through this template. The work must not catch {@link VarveException}.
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
    BoundTransaction bound = joined();
    EntryReader outside = past == null ? client : past;
    return translating(() -> call.apply(bound == null ? outside : bound.transaction()));
  }

  private @Nullable BoundTransaction joined() {
    return past == null ? BoundTransaction.of(client) : null;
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
    if (bound == null && isInAnyTransaction()) {
      throw new IllegalTransactionStateException(
          "The current transaction cannot include a write to Varve, because the"
              + " transaction belongs to another transaction manager, or has ended. Write in a"
              + " @TransactionalEventListener, which runs after the commit, or begin a"
              + " transaction with a VarveTransactionManager.");
    }
    return bound;
  }

  /** Spring ends the synchronization before it calls the listeners of a completed transaction. */
  private static boolean isInAnyTransaction() {
    return TransactionSynchronizationManager.isActualTransactionActive()
        && TransactionSynchronizationManager.isSynchronizationActive();
  }

  private <T> T translating(Supplier<T> call) {
    try {
      return call.get();
    } catch (VarveException e) {
      throw translate(e);
    }
  }

  /**
   * Wraps a stream so that its exceptions are translated, because a stream can fail when it fetches
   * a later page.
   */
  private <T> Stream<T> translatingPages(Stream<T> stream) {
    BoundTransaction bound = joined();
    Spliterator<T> source = stream.spliterator();
    return StreamSupport.stream(
        new Spliterators.AbstractSpliterator<T>(Long.MAX_VALUE, Spliterator.ORDERED) {
          @Override
          public boolean tryAdvance(Consumer<? super T> action) {
            if (bound != null && bound.hasEnded()) {
              throw new IllegalTransactionStateException(
                  "The transaction of this stream has ended. Consume the stream inside the"
                      + " transaction, for example with toList().");
            }
            return translating(() -> source.tryAdvance(action));
          }
        },
        false);
  }

  private RuntimeException translate(VarveException e) {
    BoundTransaction bound = joined();
    return bound == null ? ExceptionTranslation.of(e) : bound.failed(e);
  }
}
