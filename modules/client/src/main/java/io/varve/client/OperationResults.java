package io.varve.client;

import java.util.List;
import java.util.Optional;

/**
 * The results of the operations of a transaction, in order. The methods that take an index throw
 * {@link ClassCastException} if the operation there was of another kind.
 *
 * @param list one result for each operation
 */
public record OperationResults(List<OperationResult> list) {
  public OperationResults {
    list = List.copyOf(list);
  }

  /** The entry that the get at {@code index} found. */
  public Optional<VarveEntry> entry(int index) {
    return ((OperationResult.Got) list.get(index)).entry();
  }

  /** The entries that the scan at {@code index} found. */
  public List<VarveEntry> entries(int index) {
    return ((OperationResult.Scanned) list.get(index)).entries();
  }

  /** The key that the append at {@code index} made. */
  public String appended(int index) {
    return ((OperationResult.Appended) list.get(index)).key();
  }

  /** Whether the delete at {@code index} found its key. */
  public boolean deleted(int index) {
    return ((OperationResult.Deleted) list.get(index)).deleted();
  }

  /** The new number after the addition at {@code index}. */
  public long sum(int index) {
    return ((OperationResult.Added) list.get(index)).sum();
  }

  /** Whether the touch at {@code index} found its key. */
  public boolean touched(int index) {
    return ((OperationResult.Touched) list.get(index)).touched();
  }

  /** The number of keys that the count at {@code index} found. */
  public long count(int index) {
    return ((OperationResult.Counted) list.get(index)).keys();
  }

  /** The result of deleting the range at {@code index}. */
  public OperationResult.RangeDeleted deletedRange(int index) {
    return (OperationResult.RangeDeleted) list.get(index);
  }

  /** The entries that the pop at {@code index} removed. */
  public List<VarveEntry> popped(int index) {
    return ((OperationResult.Popped) list.get(index)).entries();
  }
}
