package io.varve.feed;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An index of items by key range, which finds the items whose range contains a key. Immutable: a
 * change returns a new index that shares most of its nodes with the old one.
 *
 * <p>A treap (Seidel and Aragon, 1996) ordered by the start of the ranges, in which each node knows
 * the highest end below it, as in the interval trees of Cormen et al. A search takes logarithmic
 * time in the number of ranges for each range found.
 */
final class IntervalTree<T> {
  private static final Comparator<KeyRange> ORDER =
      Comparator.comparing(KeyRange::start, Comparator.nullsFirst(Key::compareTo))
          .thenComparing(KeyRange::end, Comparator.nullsLast(Key::compareTo));

  private final @Nullable Node<T> root;

  private IntervalTree(@Nullable Node<T> root) {
    this.root = root;
  }

  static <T> IntervalTree<T> empty() {
    return new IntervalTree<>(null);
  }

  boolean isEmpty() {
    return root == null;
  }

  /**
   * Returns an index that also has {@code item}.
   *
   * @param priority a random number, which keeps the tree balanced whatever ranges clients choose
   */
  IntervalTree<T> with(KeyRange range, T item, int priority) {
    Node<T> same = find(range);
    List<T> items = new ArrayList<>(same == null ? List.of() : same.items);
    items.add(item);
    return replacing(range, items, same == null ? priority : same.priority);
  }

  /** Returns an index with one occurrence of {@code item} removed. */
  IntervalTree<T> without(KeyRange range, T item) {
    Node<T> same = find(range);
    if (same == null) {
      return this;
    }
    List<T> items = new ArrayList<>(same.items);
    items.remove(item);
    return replacing(range, items, same.priority);
  }

  private IntervalTree<T> replacing(KeyRange range, List<T> items, int priority) {
    Node<T> node =
        items.isEmpty()
            ? null
            : new Node<>(range, List.copyOf(items), priority, null, null, range.end());
    return new IntervalTree<>(join(join(below(root, range), node), above(root, range)));
  }

  /**
   * Passes {@code found} the items of each range that holds {@code key}. Within one index, every
   * call passes the same list object for a given range.
   */
  void forEachHolding(Key key, Consumer<List<T>> found) {
    visit(root, key, found);
  }

  private static <T> void visit(@Nullable Node<T> node, Key key, Consumer<List<T>> found) {
    if (node == null || (node.highestEnd != null && node.highestEnd.compareTo(key) <= 0)) {
      return;
    }
    visit(node.left, key, found);
    Key start = node.range.start();
    if (start == null || start.compareTo(key) <= 0) {
      if (node.range.contains(key)) {
        found.accept(node.items);
      }
      visit(node.right, key, found);
    }
  }

  /** Passes {@code found} the items of each range that overlaps with {@code range}. */
  void forEachOverlapping(KeyRange range, Consumer<List<T>> found) {
    visit(root, range, found);
  }

  private static <T> void visit(@Nullable Node<T> node, KeyRange range, Consumer<List<T>> found) {
    if (node == null
        || (node.highestEnd != null && node.highestEnd.compareTo(range.first()) <= 0)) {
      return;
    }
    visit(node.left, range, found);
    Key start = node.range.start();
    if (start == null || range.end() == null || start.compareTo(range.end()) < 0) {
      if (node.range.overlaps(range)) {
        found.accept(node.items);
      }
      visit(node.right, range, found);
    }
  }

  private @Nullable Node<T> find(KeyRange range) {
    Node<T> at = root;
    while (at != null) {
      int order = ORDER.compare(range, at.range);
      if (order == 0) {
        return at;
      }
      at = order < 0 ? at.left : at.right;
    }
    return null;
  }

  /** The nodes before {@code range} in the order. */
  private static <T> @Nullable Node<T> below(@Nullable Node<T> node, KeyRange range) {
    if (node == null) {
      return null;
    }
    return ORDER.compare(node.range, range) < 0
        ? node.with(node.left, below(node.right, range))
        : below(node.left, range);
  }

  /** The nodes after {@code range} in the order. */
  private static <T> @Nullable Node<T> above(@Nullable Node<T> node, KeyRange range) {
    if (node == null) {
      return null;
    }
    return ORDER.compare(node.range, range) > 0
        ? node.with(above(node.left, range), node.right)
        : above(node.right, range);
  }

  /** Joins two trees. Every range in {@code low} must come before those in {@code high}. */
  private static <T> @Nullable Node<T> join(@Nullable Node<T> low, @Nullable Node<T> high) {
    if (low == null || high == null) {
      return low == null ? high : low;
    }
    return low.priority > high.priority
        ? low.with(low.left, join(low.right, high))
        : high.with(join(low, high.left), high.right);
  }

  /**
   * A range with its items.
   *
   * @param highestEnd the highest end of this range and of the ranges in the subtrees, or null if
   *     one of these ranges is unbounded
   */
  private record Node<T>(
      KeyRange range,
      List<T> items,
      int priority,
      @Nullable Node<T> left,
      @Nullable Node<T> right,
      @Nullable Key highestEnd) {
    private static <T> @Nullable Key higher(@Nullable Key end, @Nullable Node<T> below) {
      if (end == null || below == null) {
        return end;
      }
      Key other = below.highestEnd;
      return other == null || other.compareTo(end) > 0 ? other : end;
    }

    Node<T> with(@Nullable Node<T> newLeft, @Nullable Node<T> newRight) {
      Key end = higher(higher(range.end(), newLeft), newRight);
      return new Node<>(range, items, priority, newLeft, newRight, end);
    }
  }
}
