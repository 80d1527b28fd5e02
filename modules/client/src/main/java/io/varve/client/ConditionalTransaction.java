package io.varve.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction in a single request: conditions, the operations to run if all of them hold, and
 * those to run if not. Immutable.
 *
 * <pre>{@code
 * ConditionalTransaction.when(VarveCondition.absent("lock"))
 *     .then(VarveOperation.put("lock", "me"))
 *     .otherwise(VarveOperation.get("lock"))
 * }</pre>
 *
 * @param conditions the conditions
 * @param success the operations to run if all conditions hold
 * @param failure the operations to run if a condition does not hold
 * @param label a name for the server's history, or null
 */
public record ConditionalTransaction(
    List<VarveCondition> conditions,
    List<VarveOperation> success,
    List<VarveOperation> failure,
    @Nullable String label) {
  public ConditionalTransaction {
    conditions = List.copyOf(conditions);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
  }

  /** Creates a transaction with conditions, and no operations yet. */
  public static ConditionalTransaction when(VarveCondition... conditions) {
    return new ConditionalTransaction(List.of(conditions), List.of(), List.of(), null);
  }

  /** Creates a transaction without conditions. */
  public static ConditionalTransaction of(VarveOperation... operations) {
    return when().then(operations);
  }

  /** Returns a copy that runs these operations if all conditions hold. */
  public ConditionalTransaction then(VarveOperation... operations) {
    return new ConditionalTransaction(conditions, List.of(operations), failure, label);
  }

  /** Returns a copy that runs these operations if a condition does not hold. */
  public ConditionalTransaction otherwise(VarveOperation... operations) {
    return new ConditionalTransaction(conditions, success, List.of(operations), label);
  }

  /** Returns a copy with a name for the server's history. */
  public ConditionalTransaction labelled(String newLabel) {
    return new ConditionalTransaction(conditions, success, failure, newLabel);
  }
}
