package io.varve.model.history;

import io.varve.model.Invariant;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.LongBinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Summarizes numbers that belong to keys in a bounded number of ranges. While the keys are few,
 * each has its own range. Beyond that, ranges are joined where the keys are many, so that the gaps
 * between prefixes stay. Not thread-safe.
 */
public final class RangeSummary {
  /* The summary is a list of bounds, and to join two ranges is to drop a bound. The branches of the trie of the bounds share the budget fairly. Each keeps at least its first and its last bound, so a million keys in one branch never reach into the gap next to that branch. */

  /** The most bounds in a summary. */
  public static final int MAX_BOUNDS = 4096;

  /**
   * The most consecutive bounds in one folder, so that the usual summary is far below its limit.
   */
  private static final int MAX_BOUNDS_PER_FOLDER = 256;

  /** A longer key stands for all keys with its first bytes. */
  private static final int MAX_KEY_BYTES = 128;

  /** The start of a range, which ends at the next bound. */
  private record Bound(Key key, long value) {}

  private final LongBinaryOperator join;
  private List<Bound> bounds = new ArrayList<>(List.of(new Bound(Key.LOWEST, 0)));

  private RangeSummary(LongBinaryOperator join) {
    this.join = join;
  }

  /** Returns an empty summary in which a range has the highest number of its keys. */
  static RangeSummary ofMaxima() {
    return new RangeSummary(Math::max);
  }

  /** Returns an empty summary in which a range has the sum of the numbers of its keys. */
  public static RangeSummary ofSums() {
    return new RangeSummary(Long::sum);
  }

  /** Adds a positive number for a key that is not below any key that was added before. */
  public void add(Key key, long value) {
    add(
        key.length() <= MAX_KEY_BYTES
            ? KeyRange.single(key)
            : KeyRange.prefix(Key.wrap(Arrays.copyOf(key.array(), MAX_KEY_BYTES))),
        value);
  }

  /** Adds a number for a range that begins with the range that was added last, or lies after it. */
  void add(KeyRange range, long value) {
    if (bounds.getLast().key.compareTo(range.first()) > 0) {
      bounds.removeLast();
    }
    if (bounds.getLast().key.compareTo(range.first()) < 0) {
      if (bounds.size() >= 4 * MAX_BOUNDS) {
        shrink();
      }
      bounds.add(new Bound(range.first(), 0));
    }
    Bound start = bounds.removeLast();
    Invariant.check(start.key.equals(range.first()), "the keys of a summary must rise");
    bounds.add(new Bound(start.key, join.applyAsLong(start.value, value)));
    if (range.end() != null) {
      bounds.add(new Bound(range.end(), 0));
    }
  }

  /**
   * Returns the ranges. A range in which no key was added has 0. No key may be added afterwards.
   */
  public RangeMap<Long> toMap() {
    shrink();
    List<RangeMap.Part<Long>> parts = new ArrayList<>();
    for (int i = 0; i < bounds.size(); i++) {
      Key end = i + 1 < bounds.size() ? bounds.get(i + 1).key : null;
      parts.add(
          new RangeMap.Part<>(
              new KeyRange(i == 0 ? null : bounds.get(i).key, end), bounds.get(i).value));
    }
    return new RangeMap<>(List.copyOf(parts));
  }

  private void shrink() {
    List<Bound> byFolder = new ArrayList<>();
    for (List<Bound> folder : KeyTrie.split(bounds, RangeSummary::areInOtherFolders)) {
      keep(folder, MAX_BOUNDS_PER_FOLDER, byFolder);
    }
    bounds = new ArrayList<>();
    keep(byFolder, MAX_BOUNDS, bounds);
  }

  private static boolean areInOtherFolders(Bound one, Bound other) {
    return !Arrays.equals(
        one.key.array(), 0, folderBytes(one.key), other.key.array(), 0, folderBytes(other.key));
  }

  private static int folderBytes(Key key) {
    int length = key.length();
    while (length > 0 && key.array()[length - 1] != '/' && key.array()[length - 1] != ':') {
      length--;
    }
    return length;
  }

  /** Adds at most {@code budget} of some bounds to {@code kept}, with the first and the last. */
  private void keep(List<Bound> some, long budget, List<Bound> kept) {
    if (some.size() <= budget) {
      kept.addAll(some);
      return;
    }
    List<List<Bound>> branches = KeyTrie.branches(some, Bound::key);
    long share = KeyTrie.fairShare(branches.stream().mapToLong(List::size), budget);
    if (share >= 2) {
      branches.forEach(branch -> keep(branch, share, kept));
      return;
    }
    Set<Bound> cuts = afterWidestGaps(branches, budget / 2 - 1);
    for (List<Bound> group : KeyTrie.split(some, (_, next) -> cuts.contains(next))) {
      group.stream()
          .limit(group.size() - 1L)
          .mapToLong(Bound::value)
          .reduce(join)
          .ifPresent(value -> kept.add(new Bound(group.getFirst().key, value)));
      kept.add(group.getLast());
    }
  }

  /** Returns the first bounds of the branches that lie furthest from the branches before them. */
  private static Set<Bound> afterWidestGaps(List<List<Bound>> branches, long count) {
    return IntStream.range(1, branches.size())
        .boxed()
        .sorted(
            Comparator.comparingInt(
                i ->
                    -KeyTrie.distance(
                        branches.get(i - 1).getLast().key, branches.get(i).getFirst().key)))
        .limit(count)
        .map(i -> branches.get(i).getFirst())
        .collect(Collectors.toSet());
  }
}
