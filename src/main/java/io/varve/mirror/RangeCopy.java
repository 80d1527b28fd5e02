package io.varve.mirror;

import io.varve.log.Write;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.Value;
import io.varve.model.capacity.HeapShare;
import io.varve.txn.ReadPoint;
import io.varve.txn.StoreTransactionManager;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a range equal to a list of entries in the order of their keys, by writing only the
 * differences. If there are few differences, they are written in one commit, so that readers never
 * see a partial copy. Used by one thread, which must be the only writer of the range.
 */
final class RangeCopy {
  private static final int MAX_WRITES = HeapShare.of(32 * 128, 50_000);
  private static final long MAX_BYTES = HeapShare.of(24, 8 << 20);
  private static final int PAGE_ENTRIES = 1_000;

  private final StoreTransactionManager store;

  /** Commits a part of the differences when more differences will follow. */
  private final Consumer<List<Write>> commit;

  private final Deque<Entry> here = new ArrayDeque<>();
  private @Nullable KeyRange rest;
  private List<Write> writes = new ArrayList<>();
  private long bytes;

  RangeCopy(StoreTransactionManager store, Key prefix, Consumer<List<Write>> commit) {
    this.store = store;
    this.rest = KeyRange.prefix(prefix);
    this.commit = commit;
  }

  /** Takes the next entry that the range must have. */
  void entry(Key key, Value value) {
    Entry next = deleteBefore(key);
    Value present = next != null && next.key().equals(key) ? here.remove().value() : null;
    if (!value.equals(present)) {
      add(new Write(key, value));
    }
  }

  /** Ends the list of entries, and returns the writes that are left to commit. */
  List<Write> end() {
    var _ = deleteBefore(null);
    return writes;
  }

  /** Deletes the keys below {@code key}, or all keys that are left, and returns the next entry. */
  private @Nullable Entry deleteBefore(@Nullable Key key) {
    Entry next = peek();
    for (; next != null && (key == null || next.key().compareTo(key) < 0); next = peek()) {
      add(new Write(here.remove().key(), null));
    }
    return next;
  }

  private void add(Write write) {
    writes.add(write);
    bytes += write.bytes();
    if (writes.size() >= MAX_WRITES || bytes >= MAX_BYTES) {
      commit.accept(writes);
      writes = new ArrayList<>();
      bytes = 0;
    }
  }

  private @Nullable Entry peek() {
    while (here.isEmpty() && rest != null) {
      KeyRange from = rest;
      ScanOptions options = new ScanOptions(PAGE_ENTRIES, MAX_BYTES, false, false);
      ScanPage page = store.read(ReadPoint.STORED, view -> view.scan(from, options));
      here.addAll(page.entries());
      rest = page.rest();
    }
    return here.peek();
  }
}
