package io.varve.web.limits;

import io.varve.model.KeyRange;
import io.varve.txn.coordination.CoordinationStep;
import io.varve.txn.ops.Condition;
import io.varve.txn.ops.Operation;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognizes the requests that only keep or release something that a caller already holds:
 * renewals, unlocks and rollbacks. Such requests may exceed a rate limit, because refusing them
 * would cost the caller a lock.
 */
public final class Upkeep {
  /** The path of the call with which a waiting client checks that its node is not silent. */
  public static final String CLIENT_PROBE = "/v1/cluster/silent-members";

  private static final Pattern CALL =
      Pattern.compile(
          "POST /v1/transactions/[^/]+/rollback|(?:PUT|DELETE) /v1/admin/holds/[^/]+"
              + "|POST /v1/(?:locks|queues)/(?:renew|release|fail|acknowledge)");

  private Upkeep() {}

  /** Whether a request is upkeep regardless of its body. {@code path} is the raw path. */
  public static boolean isCall(String method, String path) {
    return CALL.matcher(method + " " + path).matches();
  }

  /** Whether a transaction only renews keys, or acknowledges jobs. */
  public static boolean isTransaction(
      List<Condition> conditions, List<Operation> success, List<Operation> failure) {
    return !success.isEmpty()
        && conditions.stream().map(Condition::range).allMatch(KeyRange::isSingle)
        && Stream.concat(success.stream(), failure.stream()).allMatch(Upkeep::isOperation);
  }

  private static boolean isOperation(Operation operation) {
    return switch (operation) {
      case Operation.Touch _ -> true;
      case Operation.Coordinate coordinate ->
          coordinate.step() instanceof CoordinationStep.Acknowledge;
      default -> false;
    };
  }
}
