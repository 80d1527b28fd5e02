package io.varve.model;

import org.jspecify.annotations.Nullable;

/**
 * A key that exists, as a reader sees it.
 *
 * @param revision the revision of the commit that wrote the value
 */
public record Entry(Key key, Value value, Revision revision) {
  /** Estimated heap bytes of an entry besides its key, its value and its content type. */
  private static final int OVERHEAD_BYTES = 200;

  /**
   * Estimated heap bytes of this entry, including the objects that are needed to put the entry into
   * a response.
   */
  public long heapBytes() {
    return heapBytes(key, value);
  }

  /** As {@link #heapBytes()}, for a key that may have been deleted. */
  public static long heapBytes(Key key, @Nullable Value value) {
    String type = value == null ? null : value.contentType();
    long valueBytes = (value == null ? 0L : value.length()) + (type == null ? 0 : type.length());
    return OVERHEAD_BYTES + key.length() + valueBytes;
  }
}
