package io.varve.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that is sent in a single request with {@link VarveClient#run}. If all its
 * conditions are true, the server runs the success operations, and otherwise the server runs the
 * failure operations. Immutable.
 *
 * <pre>{@code
 * ConditionalTransaction.when(VarveCondition.absent("lock"))
 *     .then(VarveOperation.put("lock", "me"))
 *     .otherwise(VarveOperation.get("lock"))
 * }</pre>
 *
 * @param conditions the conditions to check
 * @param success the operations to run if all conditions are true
 * @param failure the operations to run if any condition is false
 * @param label a name that the server shows in its history, or null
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

  /**
   * Creates a transaction that has the given conditions and no operations. Add operations with
   * {@link #then} and {@link #otherwise}.
   */
  public static ConditionalTransaction when(VarveCondition... conditions) {
    return new ConditionalTransaction(List.of(conditions), List.of(), List.of(), null);
  }

  /** Creates a transaction that runs the given operations unconditionally. */
  public static ConditionalTransaction of(VarveOperation... operations) {
    return when().then(operations);
  }

  /**
   * Returns a copy of this transaction that runs the given operations if all conditions are true.
   */
  public ConditionalTransaction then(VarveOperation... operations) {
    return new ConditionalTransaction(conditions, List.of(operations), failure, label);
  }

  /**
   * Returns a copy of this transaction that runs the given operations if any condition is false.
   */
  public ConditionalTransaction otherwise(VarveOperation... operations) {
    return new ConditionalTransaction(conditions, success, List.of(operations), label);
  }

  /** Returns a copy of this transaction with a label, which the server shows in its history. */
  public ConditionalTransaction labelled(String newLabel) {
    return new ConditionalTransaction(conditions, success, failure, newLabel);
  }

  /**
   * The result of a {@link ConditionalTransaction}.
   *
   * @param succeeded whether all conditions were true
   * @param revision the revision that the transaction created or, if the transaction wrote nothing,
   *     the revision that it read
   * @param durableRevision the newest revision that survives a power failure
   * @param results the results of the success operations if all conditions were true, and otherwise
   *     the results of the failure operations
   */
  public record Result(
      boolean succeeded, long revision, long durableRevision, OperationResults results) {}
}
