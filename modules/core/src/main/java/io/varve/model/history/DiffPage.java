package io.varve.model.history;

import io.varve.model.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of the keys that differ between two states.
 *
 * @param differences one for each key, in the order of keys; may be empty although a part of the
 *     range remains to be compared
 * @param rest the range still to be compared, or null
 */
public record DiffPage(List<Difference> differences, @Nullable KeyRange rest) {
  /** Estimated heap bytes of all differences. */
  public long heapBytes() {
    return differences.stream().mapToLong(Difference::heapBytes).sum();
  }
}
