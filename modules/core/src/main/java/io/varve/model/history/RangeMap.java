package io.varve.model.history;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives every key a value, by ranges of keys. Immutable.
 *
 * @param parts sorted ranges that cover all keys
 */
public record RangeMap<V>(List<Part<V>> parts) {
  /** A range whose keys have one value. */
  public record Part<V>(KeyRange range, V value) {}

  /** Returns the map in which all keys have {@code value}. */
  public static <V> RangeMap<V> of(V value) {
    return new RangeMap<>(List.of(new Part<>(KeyRange.ALL, value)));
  }

  /** Returns the index of the part that has {@code key}. */
  public int indexOf(Key key) {
    int low = 0;
    int high = parts.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (parts.get(middle).range.first().compareTo(key) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  public V get(Key key) {
    return parts.get(indexOf(key)).value;
  }

  /**
   * Returns the values of the keys in {@code range}. For an empty range, returns the value at the
   * start of the range.
   */
  public Stream<V> valuesIn(KeyRange range) {
    return range.isEmpty()
        ? Stream.of(get(range.first()))
        : parts.subList(indexOf(range.first()), parts.size()).stream()
            .takeWhile(part -> part.range.overlaps(range))
            .map(Part::value);
  }

  /** Returns the keys whose value is {@code wanted}. */
  public KeyRanges keysWhere(Predicate<V> wanted) {
    return KeyRanges.of(
        parts.stream().filter(part -> wanted.test(part.value)).map(Part::range).toList());
  }

  /** Returns a map with the same parts, each with the value that is given for its index. */
  public <T> RangeMap<T> withValues(IntFunction<T> valueAt) {
    return new RangeMap<>(
        IntStream.range(0, parts.size())
            .mapToObj(i -> new Part<>(parts.get(i).range, valueAt.apply(i)))
            .toList());
  }

  /**
   * Returns this map with {@code change} applied to the values of the keys in {@code range}. Joins
   * equal neighbors.
   */
  public RangeMap<V> update(KeyRange range, UnaryOperator<V> change) {
    // A part that ends at the lowest key would have no key.
    List<Part<Boolean>> isInside = new ArrayList<>();
    if (!range.first().equals(Key.LOWEST)) {
      append(isInside, range.start(), false);
    }
    if (!range.isEmpty() && !Key.LOWEST.equals(range.end())) {
      append(isInside, range.end(), true);
    }
    if (range.end() != null) {
      append(isInside, null, false);
    }
    return combine(new RangeMap<>(isInside), (now, inside) -> inside ? change.apply(now) : now);
  }

  /** Combines the values that two maps give each key, in linear time. Joins equal neighbors. */
  public <W, T> RangeMap<T> combine(RangeMap<W> other, BiFunction<V, W, T> combiner) {
    Comparator<@Nullable Key> byEnd = Comparator.nullsLast(Key::compareTo);
    List<Part<T>> combined = new ArrayList<>();
    int mine = 0;
    int theirs = 0;
    while (mine < parts.size()) {
      Part<V> one = parts.get(mine);
      Part<W> another = other.parts.get(theirs);
      int order = byEnd.compare(one.range.end(), another.range.end());
      KeyRange shorter = order <= 0 ? one.range : another.range;
      append(combined, shorter.end(), combiner.apply(one.value, another.value));
      mine += order <= 0 ? 1 : 0;
      theirs += order >= 0 ? 1 : 0;
    }
    return new RangeMap<>(List.copyOf(combined));
  }

  private static <V> void append(List<Part<V>> parts, @Nullable Key end, V value) {
    Key start = parts.isEmpty() ? null : parts.getLast().range.end();
    if (!parts.isEmpty() && parts.getLast().value.equals(value)) {
      start = parts.removeLast().range.start();
    }
    parts.add(new Part<>(new KeyRange(start, end), value));
  }
}
