package io.varve.client;

import java.util.List;
import java.util.Optional;

/**
 * The results of the operations of a transaction, in the order of the operations. Indexes start at
 * 0. Each method that takes an index throws {@link ClassCastException} if the operation at that
 * index is not of the kind that the method expects.
 *
 * @param list one result for each operation
 */
public record OperationResults(List<OperationResult> list) {
  public OperationResults {
    list = List.copyOf(list);
  }

  /**
   * Returns the entry that the get operation at {@code index} found, or an empty result if the key
   * does not exist.
   */
  public Optional<VarveEntry> entry(int index) {
    return ((OperationResult.Got) list.get(index)).entry();
  }

  /** Returns the entries that the scan operation at {@code index} found. */
  public List<VarveEntry> entries(int index) {
    return ((OperationResult.Scanned) list.get(index)).entries();
  }

  /**
   * Returns the key that the append operation at {@code index} generated.
   *
   * @throws IllegalStateException in an open transaction, where the key has no name yet
   */
  public String appended(int index) {
    if (list.get(index) instanceof OperationResult.Written) {
      throw new IllegalStateException(
          "The operation has generated no key. In an open transaction, an appended key has no name"
              + " yet; take it from generatedKeys() of the outcome of commit().");
    }
    return ((OperationResult.Appended) list.get(index)).key();
  }

  /** Returns whether the key of the delete operation at {@code index} existed. */
  public boolean deleted(int index) {
    return ((OperationResult.Deleted) list.get(index)).deleted();
  }

  /** Returns the value of the key after the add operation at {@code index}. */
  public long sum(int index) {
    return ((OperationResult.Added) list.get(index)).sum();
  }

  /** Returns whether the key of the touch operation at {@code index} existed. */
  public boolean touched(int index) {
    return ((OperationResult.Touched) list.get(index)).touched();
  }

  /** Returns the number of keys that the count operation at {@code index} found. */
  public long count(int index) {
    return ((OperationResult.Counted) list.get(index)).keys();
  }

  /** Returns the result of the delete-range operation at {@code index}. */
  public OperationResult.RangeDeleted deletedRange(int index) {
    return (OperationResult.RangeDeleted) list.get(index);
  }

  /** Returns the entries that the pop operation at {@code index} read and deleted. */
  public List<VarveEntry> popped(int index) {
    return ((OperationResult.Popped) list.get(index)).entries();
  }

  /** Returns the id of the job that the operation at {@code index} has added. */
  public String jobId(int index) {
    return ((OperationResult.Enqueued) list.get(index)).id();
  }
}
