package io.varve.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction in a single request: conditions, the operations to run if all of them hold, and
 * those to run if not. Immutable.
 *
 * <pre>{@code
 * OneShotRequest.when(VarveCondition.absent("lock"))
 *     .then(VarveOperation.put("lock", "me"))
 *     .otherwise(VarveOperation.get("lock"))
 * }</pre>
 *
 * @param conditions the conditions
 * @param success the operations to run if all conditions hold
 * @param failure the operations to run if a condition does not hold
 * @param label a name for the server's history, or null
 */
public record OneShotRequest(
    List<VarveCondition> conditions,
    List<VarveOperation> success,
    List<VarveOperation> failure,
    @Nullable String label) {
  public OneShotRequest {
    conditions = List.copyOf(conditions);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
  }

  /** Creates a transaction with conditions, and no operations yet. */
  public static OneShotRequest when(VarveCondition... conditions) {
    return new OneShotRequest(List.of(conditions), List.of(), List.of(), null);
  }

  /** Creates a transaction without conditions. */
  public static OneShotRequest of(VarveOperation... operations) {
    return when().then(operations);
  }

  /** Returns a copy that runs these operations if all conditions hold. */
  public OneShotRequest then(VarveOperation... operations) {
    return new OneShotRequest(conditions, List.of(operations), failure, label);
  }

  /** Returns a copy that runs these operations if a condition does not hold. */
  public OneShotRequest otherwise(VarveOperation... operations) {
    return new OneShotRequest(conditions, success, List.of(operations), label);
  }

  /** Returns a copy with a name for the server's history. */
  public OneShotRequest labelled(String newLabel) {
    return new OneShotRequest(conditions, success, failure, newLabel);
  }
}
