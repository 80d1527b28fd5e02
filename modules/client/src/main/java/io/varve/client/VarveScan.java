package io.varve.client;

import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects a range of keys, and the order in which to read them. Immutable.
 *
 * @param prefix the prefix that the keys begin with; null if the range is given by its bounds, or
 *     covers all keys
 * @param start the lower bound, inclusive; null for no lower bound
 * @param end the upper bound, exclusive; null for no upper bound
 * @param reverse whether to read the keys in descending order
 * @param pageSize the maximum number of entries that one request fetches; null for the server's
 *     default
 */
public record VarveScan(
    @Nullable VarveKey prefix,
    @Nullable VarveKey start,
    @Nullable VarveKey end,
    boolean reverse,
    @Nullable Integer pageSize) {
  public VarveScan {
    if (pageSize != null && pageSize < 1) {
      throw new IllegalArgumentException("pageSize must be at least 1: " + pageSize);
    }
  }

  /** Returns a scan of all keys. */
  public static VarveScan all() {
    return new VarveScan(null, null, null, false, null);
  }

  /**
   * Returns a scan of the keys that begin with {@code prefix}. An empty prefix selects all keys.
   */
  public static VarveScan prefix(String prefix) {
    return prefix.isEmpty() ? all() : prefix(VarveKey.of(prefix));
  }

  /** Returns a scan of the keys that begin with {@code prefix}. */
  public static VarveScan prefix(VarveKey prefix) {
    return new VarveScan(prefix, null, null, false, null);
  }

  /** Returns a scan whose range contains only the given key. */
  public static VarveScan key(String key) {
    return key(VarveKey.of(key));
  }

  /** Returns a scan whose range contains only the given key. */
  public static VarveScan key(VarveKey start) {
    byte[] next = Arrays.copyOf(start.bytes(), start.length() + 1);
    return range(start, VarveKey.of(next));
  }

  /** Returns a scan of the keys from {@code start}, inclusive, to {@code end}, exclusive. */
  public static VarveScan range(String start, String end) {
    return range(VarveKey.of(start), VarveKey.of(end));
  }

  /**
   * Returns a scan of the keys from {@code start}, inclusive, to {@code end}, exclusive. If a bound
   * is null, the range is open on that side.
   */
  public static VarveScan range(@Nullable VarveKey start, @Nullable VarveKey end) {
    return new VarveScan(null, start, end, false, null);
  }

  /** Returns whether the range has no bounds, so that it contains every key. */
  public boolean isAll() {
    return prefix == null && start == null && end == null;
  }

  /**
   * Returns the exclusive upper bound of the range, or null if the range has no upper bound. For a
   * prefix, the bound is the lowest key that sorts after all keys with that prefix.
   */
  public @Nullable VarveKey upperBound() {
    if (prefix == null) {
      return end;
    }
    byte[] bytes = prefix.bytes();
    for (int length = bytes.length; length > 0; length--) {
      if (bytes[length - 1] != (byte) 0xFF) {
        byte[] after = Arrays.copyOf(bytes, length);
        after[length - 1]++;
        return VarveKey.of(after);
      }
    }
    return null;
  }

  /**
   * Returns the keys that are also in {@code other}, if there can be any. The order and the page
   * size are those of this scan.
   */
  public Optional<VarveScan> intersection(VarveScan other) {
    VarveKey from =
        Stream.of(prefix, start, other.prefix, other.start)
            .filter(Objects::nonNull)
            .max(VarveKey::compareTo)
            .orElse(null);
    VarveKey to =
        Stream.of(upperBound(), other.upperBound())
            .filter(Objects::nonNull)
            .min(VarveKey::compareTo)
            .orElse(null);
    return from != null && to != null && from.compareTo(to) >= 0
        ? Optional.empty()
        : Optional.of(new VarveScan(null, from, to, reverse, pageSize));
  }

  /** Returns a copy of this scan that reads the keys in the opposite order. */
  public VarveScan reversed() {
    return new VarveScan(prefix, start, end, !reverse, pageSize);
  }

  /**
   * Returns a copy of this scan that fetches at most {@code entries} entries per request. If the
   * scan is used in a {@link VarveOperation}, this number limits the total number of entries
   * instead.
   *
   * @throws IllegalArgumentException if {@code entries} is less than 1
   */
  public VarveScan pageSize(int entries) {
    return new VarveScan(prefix, start, end, reverse, entries);
  }
}
