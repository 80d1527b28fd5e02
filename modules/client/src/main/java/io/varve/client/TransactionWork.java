package io.varve.client;

/**
 * The work to do in a transaction.
 *
 * @param <T> the type of its result
 * @param <E> the exception that it may throw; the transaction is rolled back then
 */
@FunctionalInterface
public interface TransactionWork<T, E extends Exception> {
  /** Does the work. This may run more than once, so its side effects must be repeatable. */
  T run(TransactionView transaction) throws E;
}
