package io.varve.txn.interactive;

import io.varve.model.TransactionErrors;
import io.varve.txn.Transaction;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the open transactions of each owner. Remembers only owners that have an open transaction.
 * Thread-safe.
 */
final class PerOwnerLimit {
  private final @Nullable Integer max;
  private final Map<String, Integer> taken = new ConcurrentHashMap<>();

  /** Counts nothing if {@code max} is null. */
  PerOwnerLimit(@Nullable Integer max) {
    this.max = max;
  }

  /**
   * Counts a transaction of {@code owner}, if {@code begin} succeeds. Throws TOO_MANY_TRANSACTIONS.
   */
  Transaction acquire(String owner, Supplier<Transaction> begin) {
    try {
      if (max != null && taken.merge(owner, 1, Integer::sum) > max) {
        throw TransactionErrors.tooManyTransactionsOfCaller(max);
      }
      return begin.get();
    } catch (RuntimeException e) {
      release(owner);
      throw e;
    }
  }

  void release(String owner) {
    if (max != null) {
      taken.computeIfPresent(owner, (_, count) -> count == 1 ? null : count - 1);
    }
  }
}
