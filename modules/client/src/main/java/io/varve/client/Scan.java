package io.varve.client;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys to read, and their order. Immutable.
 *
 * @param prefix the prefix of the keys; null for a range or for all keys
 * @param start the first key; null for no lower bound
 * @param end the key to stop before; null for no upper bound
 * @param reverse whether the last key comes first
 * @param pageSize the maximum number of entries that one request fetches; null for the server's
 *     default
 */
public record Scan(
    @Nullable VarveKey prefix,
    @Nullable VarveKey start,
    @Nullable VarveKey end,
    boolean reverse,
    @Nullable Integer pageSize) {
  public Scan {
    if (pageSize != null && pageSize < 1) {
      throw new IllegalArgumentException("pageSize must be at least 1: " + pageSize);
    }
  }

  /** All keys. */
  public static Scan all() {
    return new Scan(null, null, null, false, null);
  }

  /** The keys that begin with {@code prefix}; all keys where it is empty. */
  public static Scan prefix(String prefix) {
    return prefix.isEmpty() ? all() : prefix(VarveKey.of(prefix));
  }

  /** The keys that begin with {@code prefix}. */
  public static Scan prefix(VarveKey prefix) {
    return new Scan(prefix, null, null, false, null);
  }

  /** A single key. */
  public static Scan key(String key) {
    return key(VarveKey.of(key));
  }

  /** The range that holds one key alone. */
  public static Scan key(VarveKey start) {
    byte[] next = Arrays.copyOf(start.array(), start.array().length + 1);
    return range(start, VarveKey.of(next));
  }

  /** The keys from {@code start}, inclusive, to {@code end}, exclusive. */
  public static Scan range(String start, String end) {
    return range(VarveKey.of(start), VarveKey.of(end));
  }

  /** The keys from {@code start}, inclusive, to {@code end}, exclusive; null means no bound. */
  public static Scan range(@Nullable VarveKey start, @Nullable VarveKey end) {
    return new Scan(null, start, end, false, null);
  }

  boolean isAll() {
    return prefix == null && start == null && end == null;
  }

  /** Returns the first key after the range, also after a prefix; null if there is none. */
  public @Nullable VarveKey upperBound() {
    if (prefix == null) {
      return end;
    }
    byte[] bytes = prefix.array();
    for (int length = bytes.length; length > 0; length--) {
      if (bytes[length - 1] != (byte) 0xFF) {
        byte[] after = Arrays.copyOf(bytes, length);
        after[length - 1]++;
        return VarveKey.of(after);
      }
    }
    return null;
  }

  /** Returns a copy with the opposite order. */
  public Scan reversed() {
    return new Scan(prefix, start, end, !reverse, pageSize);
  }

  /**
   * Returns a copy that fetches at most {@code entries} entries per request. In an operation of a
   * transaction, this limits the whole scan.
   */
  public Scan pageSize(int entries) {
    return new Scan(prefix, start, end, reverse, entries);
  }
}
