package io.varve.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A set of keys, stored as sorted ranges that neither touch nor overlap. The set therefore contains
 * a range of keys if and only if one of its ranges contains that range. Immutable.
 *
 * @param ranges the ranges; sets of the same keys have equal ranges
 */
public record KeyRanges(List<KeyRange> ranges) {
  public static final KeyRanges NONE = new KeyRanges(List.of());

  public static final KeyRanges ALL = new KeyRanges(List.of(KeyRange.ALL));

  /** Returns the union of {@code parts}. */
  public static KeyRanges of(Collection<KeyRange> parts) {
    List<KeyRange> sorted = new ArrayList<>(parts);
    sorted.removeIf(KeyRange::isEmpty);
    sorted.sort(Comparator.comparing(KeyRange::start, Comparator.nullsFirst(Key::compareTo)));
    List<KeyRange> joined = new ArrayList<>();
    for (KeyRange next : sorted) {
      KeyRange last = joined.isEmpty() ? null : joined.getLast();
      if (last != null && reaches(last.end(), next.start())) {
        joined.removeLast();
        joined.add(new KeyRange(last.start(), later(last.end(), next.end())));
      } else {
        joined.add(next);
      }
    }
    return new KeyRanges(List.copyOf(joined));
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  /**
   * Whether every key of {@code asked} is in the set. An empty set covers nothing, not even an
   * empty range.
   */
  public boolean cover(KeyRange asked) {
    for (KeyRange range : ranges) {
      if (asked.isEmpty() || range.intersection(asked).equals(asked)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a key of {@code asked} is in the set. */
  public boolean touch(KeyRange asked) {
    int low = 0;
    int high = ranges.size();
    while (low < high) { // finds the first range that ends after the start of the asked one
      int middle = (low + high) >>> 1;
      if (begins(asked, ranges.get(middle))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low < ranges.size() && begins(ranges.get(low), asked);
  }

  /** Whether {@code range} begins before the end of {@code other}. */
  private static boolean begins(KeyRange range, KeyRange other) {
    return range.start() == null || other.end() == null || range.start().compareTo(other.end()) < 0;
  }

  public boolean contains(Key key) {
    for (int i = 0; i < ranges.size(); i++) {
      if (ranges.get(i).contains(key)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the keys that are in either set. */
  public KeyRanges union(KeyRanges other) {
    return of(Stream.concat(ranges.stream(), other.ranges.stream()).toList());
  }

  /** Returns the keys that are in both sets. */
  public KeyRanges intersection(KeyRanges other) {
    return of(other.ranges.stream().flatMap(range -> within(range).stream()).toList());
  }

  /** The keys of {@code range} that are in the set, in order. */
  public List<KeyRange> within(KeyRange range) {
    return ranges.stream().filter(range::overlaps).map(range::intersection).toList();
  }

  /**
   * Whether no key lies between {@code end} and {@code start}, where {@code start} belongs to a
   * later range in the order.
   */
  private static boolean reaches(@Nullable Key end, @Nullable Key start) {
    return end == null || start == null || start.compareTo(end) <= 0;
  }

  private static @Nullable Key later(@Nullable Key one, @Nullable Key other) {
    if (one == null || other == null) {
      return null;
    }
    return one.compareTo(other) >= 0 ? one : other;
  }
}
