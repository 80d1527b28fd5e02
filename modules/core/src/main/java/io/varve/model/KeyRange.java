package io.varve.model;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys from {@code start}, inclusive, to {@code end}, exclusive. Immutable.
 *
 * @param start the first key of the range, or null for no lower bound
 * @param end the first key past the range, or null for no upper bound
 */
public record KeyRange(@Nullable Key start, @Nullable Key end) {
  public static final KeyRange ALL = new KeyRange(null, null);

  /** Throws {@code MALFORMED_REQUEST} if {@code start} lies above {@code end}. */
  public KeyRange {
    if (start != null && end != null && start.compareTo(end) > 0) {
      throw StoreErrors.malformed(
          "start", "The range is inverted: its start lies above its end. Swap the two.");
    }
  }

  /** Every key that begins with {@code prefix}. */
  public static KeyRange prefix(Key prefix) {
    byte[] bytes = prefix.array();
    int last = bytes.length - 1;
    while (last >= 0 && bytes[last] == (byte) 0xFF) {
      last--;
    }
    if (last < 0) {
      return new KeyRange(prefix, null);
    }
    byte[] end = Arrays.copyOf(bytes, last + 1);
    end[last]++;
    return new KeyRange(prefix, Key.wrap(end));
  }

  /** The range that holds {@code key} alone. */
  public static KeyRange single(Key key) {
    return new KeyRange(key, key.successor());
  }

  /** Whether this range holds one key alone, which is its {@link #first}. */
  public boolean isSingle() {
    return start != null
        && end != null
        && end.length() == start.length() + 1
        && end.equals(start.successor());
  }

  public boolean contains(Key key) {
    return (start == null || start.compareTo(key) <= 0) && (end == null || key.compareTo(end) < 0);
  }

  /** The lowest key that can lie in this range, unless it is empty. */
  public Key first() {
    return start == null ? Key.LOWEST : start;
  }

  /** The keys that lie in both ranges; an empty range if there are none. */
  public KeyRange intersection(KeyRange other) {
    Key from =
        start == null || (other.start != null && other.start.compareTo(start) > 0)
            ? other.start
            : start;
    Key to = end == null || (other.end != null && other.end.compareTo(end) < 0) ? other.end : end;
    return from != null && to != null && from.compareTo(to) > 0
        ? new KeyRange(from, from)
        : new KeyRange(from, to);
  }

  /**
   * Returns the part of this range that follows {@code key} in the order of a scan. {@code key}
   * must lie in this range.
   */
  public KeyRange after(Key key, boolean reverse) {
    return reverse ? new KeyRange(start, key) : new KeyRange(key.successor(), end);
  }

  /** Whether a key can lie in both ranges. */
  public boolean overlaps(KeyRange other) {
    return !isEmpty()
        && !other.isEmpty()
        && (start == null || other.end == null || start.compareTo(other.end) < 0)
        && (end == null || other.start == null || other.start.compareTo(end) < 0);
  }

  /** Whether no key can lie in this range. */
  public boolean isEmpty() {
    return start != null && end != null && start.compareTo(end) >= 0;
  }

  /** Estimated heap bytes of this range, counted like an entry for each bound. */
  public long heapBytes() {
    return (start == null ? 0 : Entry.heapBytes(start, null))
        + (end == null ? 0 : Entry.heapBytes(end, null));
  }
}
