package io.varve.embedded;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * The keys from {@code start}, inclusive, to {@code end}, exclusive. Immutable and thread-safe.
 *
 * @param start the first key of the range, or null for no lower bound
 * @param end the first key after the range, or null for no upper bound
 */
public record Range(@Nullable Bytes start, @Nullable Bytes end) {
  /** All keys. */
  public static final Range ALL = new Range(null, null);

  /**
   * Creates a range.
   *
   * @throws io.varve.model.StoreException {@code MALFORMED_REQUEST} if a bound is empty, or if
   *     {@code start} is above {@code end}
   */
  public Range {
    var _ = toKeyRange(start, end);
  }

  /** Returns the keys that begin with {@code prefix}; all keys if the prefix is empty. */
  public static Range prefix(Bytes prefix) {
    return prefix.length() == 0 ? ALL : from(KeyRange.prefix(prefix.toKey()));
  }

  /** Returns the keys that begin with the UTF-8 bytes of {@code prefix}. */
  public static Range prefix(String prefix) {
    return prefix(Bytes.of(prefix));
  }

  /** Returns the range that has only {@code key}. */
  public static Range key(Bytes key) {
    return from(KeyRange.single(key.toKey()));
  }

  /** Returns the range that has only the UTF-8 bytes of {@code key}. */
  public static Range key(String key) {
    return key(Bytes.of(key));
  }

  /**
   * Returns the keys of this range that are above {@code key}, to continue a scan after that key.
   */
  public Range after(Bytes key) {
    return from(toKeyRange().intersection(new KeyRange(key.toKey().successor(), null)));
  }

  static Range from(KeyRange range) {
    Key start = range.start();
    Key end = range.end();
    return new Range(
        start == null ? null : Bytes.from(start), end == null ? null : Bytes.from(end));
  }

  KeyRange toKeyRange() {
    return toKeyRange(start, end);
  }

  private static KeyRange toKeyRange(@Nullable Bytes start, @Nullable Bytes end) {
    return new KeyRange(start == null ? null : start.toKey(), end == null ? null : end.toKey());
  }
}
