package io.varve.model.history;

import io.varve.model.Entry;
import io.varve.model.Key;
import org.jspecify.annotations.Nullable;

/**
 * A key that differs between two states: in its existence, value, content type or expiry.
 *
 * @param before its entry in the earlier state, or null if it was added
 * @param after its entry in the later state, or null if it was removed
 */
public record Difference(Key key, @Nullable Entry before, @Nullable Entry after) {
  /** Estimated heap bytes of both entries. */
  public long heapBytes() {
    return (before == null ? 0 : before.heapBytes()) + (after == null ? 0 : after.heapBytes());
  }
}
