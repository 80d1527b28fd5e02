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
      if (last == null || isGap(last.end(), next.start())) {
        joined.add(next);
      } else if (last.end() != null && isBelow(last.end(), next.end())) {
        joined.set(joined.size() - 1, new KeyRange(last.start(), next.end()));
      }
    }
    return new KeyRanges(List.copyOf(joined));
  }

  /** Returns the keys of one range. */
  public static KeyRanges of(KeyRange range) {
    return of(List.of(range));
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  /**
   * Whether every key of {@code asked} is in the set. An empty set covers nothing, not even an
   * empty range.
   */
  public boolean cover(KeyRange asked) {
    if (asked.isEmpty()) {
      return !isEmpty();
    }
    int first = firstEndingAfter(asked.start());
    return first < ranges.size() && ranges.get(first).intersection(asked).equals(asked);
  }

  /** Whether a key of {@code asked} is in the set. */
  public boolean touch(KeyRange asked) {
    int first = firstEndingAfter(asked.start());
    return first < ranges.size() && isBelow(ranges.get(first).start(), asked.end());
  }

  /** Returns the index of the first range that ends above a key, or the number of ranges. */
  private int firstEndingAfter(@Nullable Key key) {
    int low = 0;
    int high = ranges.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isBelow(key, ranges.get(middle).end())) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Returns the smallest range that has all keys of the set. */
  public KeyRange span() {
    return isEmpty()
        ? new KeyRange(Key.LOWEST, Key.LOWEST)
        : new KeyRange(ranges.getFirst().start(), ranges.getLast().end());
  }

  public boolean contains(Key key) {
    int first = firstEndingAfter(key);
    return first < ranges.size() && ranges.get(first).contains(key);
  }

  /** Returns the keys that are in either set. */
  public KeyRanges union(KeyRanges other) {
    return of(Stream.concat(ranges.stream(), other.ranges.stream()).toList());
  }

  /** Returns the keys that are in both sets. */
  public KeyRanges intersection(KeyRanges other) {
    return of(other.ranges.stream().flatMap(range -> within(range).stream()).toList());
  }

  /** Returns the keys of this set that {@code other} does not have. */
  public KeyRanges minus(KeyRanges other) {
    List<KeyRange> gaps = new ArrayList<>();
    Key from = null;
    for (KeyRange range : other.ranges) {
      if (!range.first().equals(Key.LOWEST)) {
        gaps.add(new KeyRange(from, range.start()));
      }
      from = range.end();
    }
    if (from != null || other.isEmpty()) {
      gaps.add(new KeyRange(from, null));
    }
    return of(gaps).intersection(this);
  }

  /** The keys of {@code range} that are in the set, in order. */
  public List<KeyRange> within(KeyRange range) {
    return ranges.subList(firstEndingAfter(range.start()), ranges.size()).stream()
        .takeWhile(range::overlaps)
        .map(range::intersection)
        .toList();
  }

  private static boolean isBelow(@Nullable Key start, @Nullable Key end) {
    return start == null || end == null || start.compareTo(end) < 0;
  }

  private static boolean isGap(@Nullable Key end, @Nullable Key nextStart) {
    return end != null && nextStart != null && end.compareTo(nextStart) < 0;
  }
}
