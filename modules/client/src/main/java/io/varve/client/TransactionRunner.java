package io.varve.client;

import org.jspecify.annotations.Nullable;

/** Runs work in a transaction until it commits. */
final class TransactionRunner {
  /*
   * Work is committed exactly once. A new transaction begins only when the one before is known not
   * to have committed: because its commit was never sent, or because the server has said how it
   * ended. While the outcome is unknown, the same commit is sent again under the same idempotency
   * key. If it stays unknown, the work is not run again. The keys of all attempts have a common
   * prefix, which links them in the server's log.
   */
  private TransactionRunner() {}

  static <T extends @Nullable Object, E extends Exception> T run(
      HttpTransport transport, ClientTransactionOptions options, TransactionWork<T, E> work)
      throws E {
    String key = transport.newKey();
    Backoff backoff = transport.backoff();
    while (true) {
      VarveException failure;
      try (ClientTransaction transaction = ClientTransaction.begin(transport, options)) {
        try {
          T result = work.run(transaction);
          failure = commit(transaction, key + '-' + backoff.attempt());
          if (failure == null) {
            return result;
          }
        } catch (Exception e) {
          // Null if the commit has failed. It may be done all the same, so nothing runs again.
          failure = transaction.fatalFailure();
          if (failure == null) {
            throw e;
          }
        }
      }
      if (!backoff.pause(failure.retryAfter())) {
        throw failure;
      }
    }
  }

  /** Returns null if the transaction is committed, and otherwise why it never will be. */
  private static @Nullable VarveException commit(ClientTransaction transaction, String key) {
    // The work may have caught the exception that broke the transaction.
    if (transaction.fatalFailure() != null) {
      return transaction.fatalFailure();
    }
    CommitOutcome outcome = transaction.commit(key);
    if (outcome instanceof CommitOutcome.Committed) {
      return null;
    } else if (outcome instanceof CommitOutcome.Conflicted conflicted) {
      return failed(conflicted.problem());
    } else if (outcome instanceof CommitOutcome.RolledBack rolledBack) {
      return failed(rolledBack.problem());
    }
    throw new UnhandledCaseError(outcome);
  }

  private static VarveException failed(Problem problem) {
    return new VarveException(problem, FailureKind.RETRYABLE, null);
  }
}
