package io.varve.model.history;

import io.varve.model.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Views a sorted list as a trie over the bytes of its keys, and shares a budget fairly in it. */
public final class KeyTrie {
  private KeyTrie() {}

  /** Splits two or more items with distinct, sorted keys at the first byte in which they differ. */
  public static <T> List<List<T>> branches(List<T> sorted, Function<T, Key> keyOf) {
    int depth =
        Arrays.mismatch(
            keyOf.apply(sorted.getFirst()).array(), keyOf.apply(sorted.getLast()).array());
    return split(
        sorted, (one, next) -> byteAt(keyOf.apply(one), depth) != byteAt(keyOf.apply(next), depth));
  }

  /** Returns views of a list, which is cut between the neighbors for which {@code isCut} holds. */
  static <T> List<List<T>> split(List<T> items, BiPredicate<T, T> isCut) {
    List<List<T>> groups = new ArrayList<>();
    int from = 0;
    for (int i = 1; i <= items.size(); i++) {
      if (i == items.size() || isCut.test(items.get(i - 1), items.get(i))) {
        groups.add(items.subList(from, i));
        from = i;
      }
    }
    return groups;
  }

  /** Returns by how much the first byte in which two keys differ is higher in the later key. */
  static int distance(Key earlier, Key later) {
    int depth = Arrays.mismatch(earlier.array(), later.array());
    return byteAt(later, depth) - byteAt(earlier, depth);
  }

  private static int byteAt(Key key, int index) {
    return index < key.length() ? Byte.toUnsignedInt(key.array()[index]) : -1;
  }

  /**
   * Returns the max-min fair share: the highest cap under which the demands fit into the budget
   * together. See Bertsekas and Gallager, Data Networks, section 6.5.2.
   */
  public static long fairShare(LongStream demands, long budget) {
    long[] rising = demands.sorted().toArray();
    long left = budget;
    for (int i = 0; i < rising.length; i++) {
      long share = left / (rising.length - i);
      if (rising[i] > share) {
        return share;
      }
      left -= rising[i];
    }
    return budget;
  }
}
