package io.varve.spring;

import io.varve.client.UnknownOutcomeException;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.dao.PermissionDeniedDataAccessException;
import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.dao.TypeMismatchDataAccessException;
import org.springframework.transaction.HeuristicCompletionException;
import org.springframework.transaction.TransactionTimedOutException;

/**
 * Translates the failures of the client into Spring's exceptions. A translated exception is
 * transient only if nothing was committed, so an application can safely retry after every transient
 * exception.
 */
final class ExceptionTranslation {
  private static final int BAD_REQUEST = 400;
  private static final int SERVER_ERROR = 500;

  private ExceptionTranslation() {}

  /** Translates the failure of a call that may commit. */
  static RuntimeException of(VarveException e) {
    return e instanceof UnknownOutcomeException
        ? new HeuristicCompletionException(HeuristicCompletionException.STATE_UNKNOWN, e)
        : uncommitted(e);
  }

  /** Translates the failure of a call that has certainly committed nothing. */
  static RuntimeException uncommitted(VarveException e) {
    return e instanceof UnknownOutcomeException
        ? new TransientDataAccessResourceException(e.problem().toString(), e)
        : translate(e.problem(), e);
  }

  /** Translates the reason why the server has rolled a transaction back at its commit. */
  static RuntimeException rolledBack(VarveProblem problem) {
    String message = problem.toString();
    return switch (problem.code()) {
      case "TRANSACTION_CONFLICT" -> new OptimisticLockingFailureException(message);
      case "TRANSACTION_EXPIRED" -> new TransactionTimedOutException(message);
      default -> new TransientDataAccessResourceException(message);
    };
  }

  private static RuntimeException translate(VarveProblem problem, VarveException cause) {
    String message = problem.toString();
    return switch (problem.code()) {
      case "TRANSACTION_CONFLICT" -> new OptimisticLockingFailureException(message, cause);
      case "TRANSACTION_EXPIRED" -> new TransactionTimedOutException(message, cause);
      // The server has restarted, or the leader has changed.
      case "TRANSACTION_NOT_FOUND" -> new TransientDataAccessResourceException(message, cause);
      case "TRANSACTION_FINISHED" ->
          "COMMITTED".equals(problem.members().get("state"))
              ? new InvalidDataAccessApiUsageException(message, cause)
              : new TransientDataAccessResourceException(message, cause);
      case "UNAUTHENTICATED", "FORBIDDEN" ->
          new PermissionDeniedDataAccessException(message, cause);
      case "NOT_A_NUMBER", "NUMBER_OUT_OF_RANGE" ->
          new DataIntegrityViolationException(message, cause);
      case VarveProblem.JSON_MISMATCH -> new TypeMismatchDataAccessException(message, cause);
      default -> {
        if (problem.retryable()) {
          yield new TransientDataAccessResourceException(message, cause);
        }
        yield problem.status() >= BAD_REQUEST && problem.status() < SERVER_ERROR
            ? new InvalidDataAccessApiUsageException(message, cause)
            : new DataAccessResourceFailureException(message, cause);
      }
    };
  }
}
