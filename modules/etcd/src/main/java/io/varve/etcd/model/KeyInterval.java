package io.varve.etcd.model;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The keys from {@code start}, inclusive, to {@code end}, exclusive, ordered as unsigned bytes.
 *
 * @param end null for no upper bound; never below {@code start}
 */
public record KeyInterval(ByteString start, @Nullable ByteString end) {
  /** The order of keys. */
  public static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

  /** The lowest key. As a {@code range_end}, this key means that the range has no upper bound. */
  public static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  public static final KeyInterval ALL = new KeyInterval(ZERO, null);

  /** Returns the keys that the fields {@code key} and {@code range_end} of a request name. */
  public static KeyInterval of(ByteString key, ByteString rangeEnd) {
    if (rangeEnd.isEmpty()) {
      return single(key);
    }
    if (rangeEnd.equals(ZERO)) {
      return new KeyInterval(key, null);
    }
    return new KeyInterval(key, ORDER.compare(rangeEnd, key) < 0 ? key : rangeEnd);
  }

  public static KeyInterval single(ByteString key) {
    return new KeyInterval(key, key.concat(ZERO));
  }

  public boolean isSingle() {
    return end != null
        && end.size() == start.size() + 1
        && end.byteAt(start.size()) == 0
        && end.startsWith(start);
  }

  public boolean isEmpty() {
    return start.equals(end);
  }

  public boolean contains(ByteString key) {
    return ORDER.compare(start, key) <= 0 && (end == null || ORDER.compare(key, end) < 0);
  }

  /** Returns the part of this interval that follows {@code key} in the direction of a scan. */
  public KeyInterval after(ByteString key, boolean isDescending) {
    return isDescending ? new KeyInterval(start, key) : new KeyInterval(key.concat(ZERO), end);
  }
}
