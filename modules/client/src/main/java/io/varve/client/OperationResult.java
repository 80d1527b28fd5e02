package io.varve.client;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The result of one {@link VarveOperation} in a transaction. */
public sealed interface OperationResult {
  /**
   * The result of a get operation.
   *
   * @param found the entry, or null if the key does not exist
   */
  record Got(@Nullable VarveEntry found) implements OperationResult {
    /** Returns the entry, or an empty result if the key does not exist. */
    public Optional<VarveEntry> entry() {
      return Optional.ofNullable(found);
    }
  }

  /** The result of a put operation. */
  record Written() implements OperationResult {}

  /**
   * The result of an append operation.
   *
   * @param key the key that the server generated
   */
  record Appended(String key) implements OperationResult {}

  /**
   * The result of a delete operation.
   *
   * @param deleted whether the key existed
   */
  record Deleted(boolean deleted) implements OperationResult {}

  /**
   * The result of a scan operation.
   *
   * @param entries the entries that were read, in the order of the scan
   * @param more whether the range contains further entries
   */
  record Scanned(List<VarveEntry> entries, boolean more) implements OperationResult {
    public Scanned {
      entries = List.copyOf(entries);
    }
  }

  /**
   * The result of an add operation.
   *
   * @param sum the value of the key after the addition
   */
  record Added(long sum) implements OperationResult {}

  /**
   * The result of a touch operation, which changes the expiry of a key.
   *
   * @param touched whether the key existed
   */
  record Touched(boolean touched) implements OperationResult {}

  /**
   * The result of a count operation.
   *
   * @param keys the number of keys in the range
   */
  record Counted(long keys) implements OperationResult {}

  /**
   * The result of deleting a range.
   *
   * @param keys the number of deleted keys; the server stops counting at 1,000
   * @param more whether more keys were deleted than the server counted
   */
  record RangeDeleted(long keys, boolean more) implements OperationResult {}

  /**
   * The result of a pop operation.
   *
   * @param entries the entries that were read and deleted, in key order
   * @param more whether the range contains further entries
   */
  record Popped(List<VarveEntry> entries, boolean more) implements OperationResult {
    public Popped {
      entries = List.copyOf(entries);
    }
  }

  /** The result of adding a job: its id, which is known even before the commit. */
  record Enqueued(String id) implements OperationResult {}
}
