package io.varve.client;

import io.varve.client.internal.UnhandledCaseError;
import io.varve.client.internal.http.Backoff;
import org.jspecify.annotations.Nullable;

/** Runs work in a transaction, and retries until the transaction commits. */
final class TransactionRunner {
  /*
   * Work is committed exactly once. A new transaction begins only if the previous transaction has
   * certainly not committed, either because its commit was never sent or because the server has
   * reported how it ended. While the outcome is unknown, the same commit is sent again with the
   * same call id. If the outcome stays unknown, the work is not run again.
   */
  private TransactionRunner() {}

  static <T extends @Nullable Object, E extends Exception> T run(
      ClientContext context, TransactionOptions options, TransactionWork<T, E> work) throws E {
    ContendedKeys.Tracker turns = context.contendedKeys().track();
    // The time of each backoff begins with the first failure of its kind.
    Backoff conflicts = null;
    Backoff failures = null;
    try {
      while (true) {
        VarveException failure;
        try (VarveTransaction transaction =
            new VarveTransaction(context, options, options.readOnly() ? null : turns)) {
          try {
            T result = context.runRetried(work, transaction);
            failure = commit(transaction, turns);
            if (failure == null) {
              return result;
            }
          } catch (Exception e) {
            // This is null if the commit itself threw. That commit may have been applied, so the
            // work must not run again.
            failure = transaction.fatalFailure();
            if (failure == null) {
              throw e;
            }
          }
        }
        Backoff backoff;
        if (failure.code().equals(VarveProblem.TRANSACTION_CONFLICT)) {
          conflicts = conflicts == null ? context.transport().conflictBackoff() : conflicts;
          backoff = conflicts;
        } else {
          failures = failures == null ? context.transport().backoff() : failures;
          backoff = failures;
        }
        if (!backoff.pause(failure.retryAfter())) {
          throw failure;
        }
      }
    } finally {
      turns.end();
    }
  }

  /**
   * Commits the transaction. Returns null on success, and otherwise the reason why the transaction
   * can never commit.
   */
  private static @Nullable VarveException commit(
      VarveTransaction transaction, ContendedKeys.Tracker turns) {
    // The work may have caught the exception that broke the transaction.
    if (transaction.fatalFailure() != null) {
      return transaction.fatalFailure();
    }
    CommitOutcome outcome = transaction.commit();
    if (outcome instanceof CommitOutcome.Committed) {
      return null;
    } else if (outcome instanceof CommitOutcome.Conflicted conflicted) {
      turns.noteConflicts(conflicted.conflicts());
      return failed(conflicted.problem());
    } else if (outcome instanceof CommitOutcome.RolledBack rolledBack) {
      return failed(rolledBack.problem());
    }
    throw new UnhandledCaseError(outcome);
  }

  private static VarveException failed(VarveProblem problem) {
    return new VarveException(problem, FailureKind.RETRYABLE, null);
  }
}
