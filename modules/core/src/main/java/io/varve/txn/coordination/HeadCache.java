package io.varve.txn.coordination;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import io.varve.model.capacity.HeapShare;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.coordination.RowKeys;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.TreeSet;

/**
 * Remembers the first rows of prefixes that are consumed from the front. Without this cache, each
 * claim would pass the tombstones of all finished jobs. Used under the coordination lock.
 */
final class HeadCache {

  private static final int MAX_PREFIXES = HeapShare.of(256 << 10, 4096);
  private static final int ROWS_PER_PREFIX = 64;

  private final CoordinationTable table;
  private final SequencedMap<Key, Head> leastRecentFirst = new LinkedHashMap<>();

  /** All rows of a prefix below {@code unread}, without the prefix. */
  private static final class Head {
    private final NavigableSet<Key> suffixes = new TreeSet<>();
    private KeyRange unread;

    Head(Key prefix) {
      unread = KeyRange.prefix(prefix);
    }
  }

  HeadCache(CoordinationTable table) {
    this.table = table;
  }

  /** Returns the keys of the first {@code limit} rows of a prefix. */
  List<Key> first(Key prefix, int limit) {
    Head head = leastRecentFirst.computeIfAbsent(prefix, Head::new);
    leastRecentFirst.putLast(prefix, head);
    if (leastRecentFirst.size() > MAX_PREFIXES) {
      leastRecentFirst.pollFirstEntry();
    }
    if (head.suffixes.size() < limit && !head.unread.isEmpty()) {
      int wanted = Math.max(limit, ROWS_PER_PREFIX / 2) - head.suffixes.size();
      NavigableMap<Key, Value> rows = table.scan(head.unread, wanted);
      rows.keySet().forEach(row -> head.suffixes.add(suffix(prefix, row)));
      Key end = head.unread.end();
      head.unread = new KeyRange(rows.size() < wanted ? end : rows.lastKey().successor(), end);
    }
    return head.suffixes.stream().limit(limit).map(suffix -> RowKeys.join(prefix, suffix)).toList();
  }

  void added(Key prefix, Key row) {
    Head head = leastRecentFirst.get(prefix);
    if (head != null && !head.unread.contains(row)) {
      head.suffixes.add(suffix(prefix, row));
      if (head.suffixes.size() > ROWS_PER_PREFIX) {
        head.unread =
            new KeyRange(RowKeys.join(prefix, head.suffixes.removeLast()), head.unread.end());
      }
    }
  }

  void removed(Key prefix, Key row) {
    Head head = leastRecentFirst.get(prefix);
    if (head != null) {
      head.suffixes.remove(suffix(prefix, row));
    }
  }

  private static Key suffix(Key prefix, Key row) {
    return Key.wrap(Arrays.copyOfRange(row.array(), prefix.length(), row.length()));
  }
}
