package io.varve.client;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The result of an operation of a transaction. */
public sealed interface OperationResult {
  /**
   * The result of a get.
   *
   * @param found the entry, or null if there is none
   */
  record Got(@Nullable VarveEntry found) implements OperationResult {
    /** The entry, if there is one. */
    public Optional<VarveEntry> entry() {
      return Optional.ofNullable(found);
    }
  }

  /** The result of a put. */
  record Written() implements OperationResult {}

  /**
   * The result of an append.
   *
   * @param key the key that was created
   */
  record Appended(String key) implements OperationResult {}

  /**
   * The result of a delete.
   *
   * @param deleted whether the key existed
   */
  record Deleted(boolean deleted) implements OperationResult {}

  /**
   * The result of a scan.
   *
   * @param entries in the order of the scan
   * @param more whether the range holds more of them
   */
  record Scanned(List<VarveEntry> entries, boolean more) implements OperationResult {
    public Scanned {
      entries = List.copyOf(entries);
    }
  }

  /**
   * The result of an addition.
   *
   * @param sum the new number
   */
  record Added(long sum) implements OperationResult {}

  /**
   * The result of a touch.
   *
   * @param touched whether the key existed
   */
  record Touched(boolean touched) implements OperationResult {}

  /**
   * The result of a count.
   *
   * @param keys the number of keys
   */
  record Counted(long keys) implements OperationResult {}

  /**
   * The result of deleting a range.
   *
   * @param keys the number of keys that were deleted, counted up to a thousand
   * @param more whether there were more than that
   */
  record RangeDeleted(long keys, boolean more) implements OperationResult {}

  /**
   * The result of a pop.
   *
   * @param entries in the order of their keys
   * @param more whether the range holds more of them
   */
  record Popped(List<VarveEntry> entries, boolean more) implements OperationResult {
    public Popped {
      entries = List.copyOf(entries);
    }
  }
}
