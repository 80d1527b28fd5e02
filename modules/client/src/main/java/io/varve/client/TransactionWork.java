package io.varve.client;

/**
 * The work that {@link VarveClient#transact(TransactionWork)} runs in a transaction.
 *
 * @param <T> the type of the result of the work
 * @param <E> the type of exception that the work may throw; an exception rolls the transaction back
 */
@FunctionalInterface
public interface TransactionWork<T, E extends Exception> {
  /**
   * Does the work, and returns its result. The client may call this method more than once, for
   * example after a conflict, so any side effects outside the transaction must be safe to repeat.
   */
  T run(TransactionView transaction) throws E;
}
