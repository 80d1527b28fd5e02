package io.varve.etcd.kv;

import io.grpc.Status;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.store.RowTransaction;
import io.varve.etcd.store.SessionStore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs the etcd API's transactions one at a time, so that they never conflict with each other. A
 * transaction waits for its sync after the next transaction may begin, so several transactions
 * share one sync. If a revert overtakes a transaction, the transaction is refused with a temporary
 * error, and its caller repeats it. Thread-safe.
 */
final class Writer {
  /** Limits how long a transaction waits behind a series of transactions that the store stalls. */
  private static final long LOCK_TIMEOUT_SECONDS = 10;

  /**
   * How often to spin for the lock before parking. A small transaction holds the lock for only a
   * few microseconds, which is less than parking costs.
   */
  private static final int MAX_SPINS = 400;

  private final SessionStore store;
  private final ReentrantLock lock = new ReentrantLock();

  Writer(SessionStore store) {
    this.store = store;
  }

  /**
   * The result of a transaction, with its commit revision, or its snapshot revision if it wrote
   * nothing.
   */
  record Committed<T>(T result, long revision) {}

  /**
   * Runs and commits {@code work}. Returns or throws only after all data that {@code work} read is
   * durable.
   */
  <T> Committed<T> write(String author, Function<RowTransaction, T> work) {
    return order(author, work, _ -> {}).get();
  }

  /**
   * Runs {@code work} and orders its changes.
   *
   * @param onOrdered receives the result before the next transaction begins
   * @return a supplier that waits for durability, as {@link #write} does
   */
  <T> Supplier<Committed<T>> order(
      String author, Function<RowTransaction, T> work, Consumer<T> onOrdered) {
    acquire();
    try (RowTransaction transaction = store.begin()) {
      T result = work.apply(transaction);
      LongSupplier revision = transaction.commit(author);
      onOrdered.accept(result);
      return () -> new Committed<>(result, revision.getAsLong());
    } catch (EtcdException e) {
      if (e.code() == Status.Code.UNAVAILABLE) {
        throw e;
      }
      return failure(e);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns a supplier that waits for durability and then throws {@code error}. The wait is needed
   * because an error such as "lease not found" reveals commits that may not be durable yet.
   */
  private <T> Supplier<Committed<T>> failure(EtcdException error) {
    try (RowTransaction empty = store.begin()) {
      LongSupplier read = empty.commit("");
      return () -> {
        var _ = read.getAsLong();
        throw error;
      };
    }
  }

  private void acquire() {
    for (int i = 0; i < MAX_SPINS && lock.isLocked(); i++) {
      Thread.onSpinWait();
    }
    try {
      if (!lock.tryLock(LOCK_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw EtcdError.TOO_MANY_REQUESTS.exception();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw EtcdError.STOPPED.exception();
    }
  }
}
