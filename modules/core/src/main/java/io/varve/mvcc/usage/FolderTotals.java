package io.varve.mvcc.usage;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Adds up usage by the items below a prefix. An item is a folder, or else a single key or queue.
 * Only the largest items are kept. Not thread-safe.
 */
final class FolderTotals {
  private static final int MAX_ITEMS = 2 * UsageSurvey.MAX_ITEMS;

  private final int prefixBytes;
  private final Map<KeyRange, Usage> items = new HashMap<>();
  private Usage total = Usage.NONE;
  private long heapBytes;
  private boolean hasDropped;

  FolderTotals(int prefixBytes) {
    this.prefixBytes = prefixBytes;
  }

  /** Returns the range of the item to which a key belongs. */
  KeyRange itemOf(Key key) {
    int length = key.folderLength(prefixBytes);
    return length == 0
        ? KeyRange.single(key)
        : KeyRange.prefix(Key.wrap(Arrays.copyOf(key.array(), length)));
  }

  /** Adds to the total, and to {@code item} unless that is null. */
  void add(@Nullable KeyRange item, Usage usage) {
    total = total.plus(usage);
    if (item == null) {
      hasDropped = true;
      return;
    }
    if (!items.containsKey(item)) {
      dropSmallestIfFull();
      heapBytes += item.heapBytes();
    }
    items.merge(item, usage, Usage::plus);
  }

  private void dropSmallestIfFull() {
    if (items.size() == MAX_ITEMS) {
      items
          .keySet()
          .retainAll(
              largestFirst().stream()
                  .limit(UsageSurvey.MAX_ITEMS)
                  .map(UsageSurvey.Item::range)
                  .collect(Collectors.toSet()));
      heapBytes = items.keySet().stream().mapToLong(KeyRange::heapBytes).sum();
      hasDropped = true;
    }
  }

  List<UsageSurvey.Item> largestFirst() {
    return items.entrySet().stream()
        .map(item -> new UsageSurvey.Item(item.getKey(), item.getValue().atLeastNone()))
        .filter(item -> !item.usage().equals(Usage.NONE))
        .sorted(
            Comparator.comparingLong((UsageSurvey.Item item) -> -item.usage().bytes())
                .thenComparing(item -> item.range().first()))
        .toList();
  }

  Usage total() {
    return total.atLeastNone();
  }

  /** Whether some usage is only in the total, so that an item may be missing or too small. */
  boolean hasDropped() {
    return hasDropped;
  }

  long heapBytes() {
    return heapBytes;
  }
}
