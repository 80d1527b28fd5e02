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
    Node<T> same = find(root, range);
    if (same != null) {
      List<T> items = new ArrayList<>(same.items);
      items.add(item);
      return new IntervalTree<>(replace(root, range, items));
    }
    Node<T> added = new Node<>(range, List.of(item), priority, null, null);
    return new IntervalTree<>(join(join(below(root, range), added), above(root, range)));
  }

  /** Returns an index with one occurrence of {@code item} removed. */
  IntervalTree<T> without(KeyRange range, T item) {
    Node<T> same = find(root, range);
    if (same == null) {
      return this;
    }
    List<T> items = new ArrayList<>(same.items);
    items.remove(item);
    return new IntervalTree<>(
        items.isEmpty()
            ? join(below(root, range), above(root, range))
            : replace(root, range, items));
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

  private static <T> @Nullable Node<T> find(@Nullable Node<T> node, KeyRange range) {
    Node<T> at = node;
    while (at != null) {
      int order = ORDER.compare(range, at.range);
      if (order == 0) {
        return at;
      }
      at = order < 0 ? at.left : at.right;
    }
    return null;
  }

  private static <T> @Nullable Node<T> replace(
      @Nullable Node<T> node, KeyRange range, List<T> items) {
    if (node == null) {
      return null;
    }
    int order = ORDER.compare(range, node.range);
    if (order == 0) {
      return new Node<>(range, List.copyOf(items), node.priority, node.left, node.right);
    }
    return order < 0
        ? node.with(replace(node.left, range, items), node.right)
        : node.with(node.left, replace(node.right, range, items));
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

  private static final class Node<T> {
    private final KeyRange range;
    private final List<T> items;
    private final int priority;
    private final @Nullable Node<T> left;
    private final @Nullable Node<T> right;

    /**
     * The highest end of this node's range and of the ranges in its subtrees, or null if one of
     * these ranges is unbounded.
     */
    private final @Nullable Key highestEnd;

    Node(
        KeyRange range,
        List<T> items,
        int priority,
        @Nullable Node<T> left,
        @Nullable Node<T> right) {
      this.range = range;
      this.items = items;
      this.priority = priority;
      this.left = left;
      this.right = right;
      this.highestEnd = higher(higher(range.end(), left), right);
    }

    private static <T> @Nullable Key higher(@Nullable Key end, @Nullable Node<T> below) {
      if (end == null || below == null) {
        return end;
      }
      Key other = below.highestEnd;
      return other == null || other.compareTo(end) > 0 ? other : end;
    }

    Node<T> with(@Nullable Node<T> newLeft, @Nullable Node<T> newRight) {
      return new Node<>(range, items, priority, newLeft, newRight);
    }
  }
}
