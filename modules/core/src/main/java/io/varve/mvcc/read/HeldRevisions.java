package io.varve.mvcc.read;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The revisions in use at one moment, each with the keys that can be read at it. Immutable. */
public record HeldRevisions(List<Held> all) {
  /** A revision in use. */
  public record Held(long revision, KeyRanges keys, boolean isTag) {}

  /** Returns the revisions at which a key of {@code range} can be read, sorted and distinct. */
  public long[] in(KeyRange range) {
    return all.stream()
        .filter(held -> held.keys.touch(range))
        .mapToLong(Held::revision)
        .sorted()
        .distinct()
        .toArray();
  }

  /** Returns the keys that can be read at {@code revision}. */
  public KeyRanges keysAt(long revision) {
    return KeyRanges.of(
        all.stream()
            .filter(held -> held.revision == revision)
            .flatMap(held -> held.keys.ranges().stream())
            .toList());
  }

  /** Returns the uses of revisions below {@code revision} that concern a key of {@code range}. */
  public Set<Held> below(long revision, KeyRange range) {
    return all.stream()
        .filter(held -> held.revision < revision && held.keys.touch(range))
        .collect(Collectors.toSet());
  }

  /** Returns {@link #in} for single keys, as a thread-safe function that is fast for many keys. */
  public Function<Key, long[]> byKey() {
    Key[] bounds =
        all.stream()
            .flatMap(held -> held.keys.ranges().stream())
            .flatMap(
                range ->
                    Stream.concat(Stream.ofNullable(range.start()), Stream.ofNullable(range.end())))
            .distinct()
            .sorted()
            .toArray(Key[]::new);
    Map<Integer, long[]> betweenBounds = new ConcurrentHashMap<>();
    return key ->
        betweenBounds.computeIfAbsent(
            Arrays.binarySearch(bounds, key), _ -> in(KeyRange.single(key)));
  }

  /** Returns the union of the two sets of revisions. */
  public HeldRevisions plus(HeldRevisions others) {
    return new HeldRevisions(Stream.concat(all.stream(), others.all.stream()).toList());
  }
}
