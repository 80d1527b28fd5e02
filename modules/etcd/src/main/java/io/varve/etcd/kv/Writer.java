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
 * Runs the transactions of a store one at a time, so that none conflicts with another. Each waits
 * for its sync after the next has begun, so they share syncs. One that a revert overtakes is
 * refused for now, and its caller repeats it. Thread-safe.
 */
final class Writer {
  /** Bounds the wait behind transactions that the store stalls, one after the other. */
  private static final long LOCK_TIMEOUT_SECONDS = 10;

  /** A few microseconds, for which a small transaction holds the lock. Parking would cost more. */
  private static final int MAX_SPINS = 400;

  private final SessionStore store;
  private final ReentrantLock lock = new ReentrantLock();

  Writer(SessionStore store) {
    this.store = store;
  }

  /** The result of a transaction, with the revision of its commit or else of its snapshot. */
  record Committed<T>(T result, long revision) {}

  /** Runs and commits {@code work}. Returns or throws only once all that it read is durable. */
  <T> Committed<T> write(String author, Function<RowTransaction, T> work) {
    return order(author, work, _ -> {}).get();
  }

  /**
   * Runs {@code work} and orders its changes.
   *
   * @param onOrdered gets the result before the next transaction begins
   * @return waits as {@link #write} does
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

  /** An error such as "lease not found" tells of commits that may not be durable yet. */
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
