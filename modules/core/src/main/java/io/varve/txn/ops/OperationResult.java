package io.varve.txn.ops;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.history.RevertSummary;
import io.varve.mvcc.coordination.JobId;
import io.varve.txn.WriteView;
import io.varve.txn.event.TransactionOutcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of an {@link Operation}. {@link TransactionOutcome} tells how a transaction ended. */
public sealed interface OperationResult {
  /** The result of a get; {@code entry} is null if the key is missing. */
  record Got(@Nullable Entry entry) implements OperationResult {}

  /** The result of a put. */
  record Written() implements OperationResult {}

  /** The result of a delete; {@code existed} tells whether the key existed. */
  record Deleted(boolean existed) implements OperationResult {}

  /** The result of a scan, in its order; {@code more} tells whether the range holds more. */
  record Scanned(List<Entry> entries, boolean more) implements OperationResult {}

  /** The result of an add; {@code sum} is the new value. */
  record Added(long sum) implements OperationResult {}

  /** The result of an increment, whose sum only the commit knows. */
  record Incremented() implements OperationResult {}

  /** The result of a count. */
  record Counted(long keys) implements OperationResult {}

  /**
   * The result of deleting a range; {@code more} tells whether the range had more keys than were
   * counted.
   */
  record RangeDeleted(long keys, boolean more) implements OperationResult {}

  /** The result of an append: the key without its revision, see {@link WriteView#append}. */
  record Appended(Key pending) implements OperationResult {}

  /** The result of a touch; {@code existed} tells whether the key existed. */
  record Touched(boolean existed) implements OperationResult {}

  /** The result of a pop, in the order of keys; {@code more} tells whether the range holds more. */
  record Popped(List<Entry> entries, boolean more) implements OperationResult {}

  /** The result of a revert, or of its dry run. */
  record Reverted(RevertSummary summary) implements OperationResult {}

  /** The result of adding a job. */
  record Enqueued(JobId id) implements OperationResult {}

  /** The result of a step on a job or a lock; {@code found} is false if there is no such job. */
  record Coordinated(boolean found) implements OperationResult {}
}
