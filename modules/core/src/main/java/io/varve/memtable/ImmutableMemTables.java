package io.varve.memtable;

import io.varve.log.LogRecord;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Several immutable memtables, as one flush writes them out together. */
public final class ImmutableMemTables {
  private static final int LARGE_VERSIONS = 50_000;

  private final List<MemTable> oldestFirst;

  /** Sorted by key; of equal keys, the entry of the newest memtable first. */
  private final MemTableEntry[] entries;

  private final int keyCount;

  /** The memtables as readers see them. */
  private final MemTableView view;

  /** Visits the keys of a flush in rising order. */
  public interface KeyVisitor {
    /**
     * Visits a key and its versions, newest first; the list is valid for this call only. A live
     * version whose key was deleted with a range has a tombstone above it. The list contains
     * neither a version that is already flushed nor the tombstone of such a version; see {@link
     * ImmutableMemTables#firstRangeDelete}.
     */
    void visit(Key key, List<VersionNode> versions);
  }

  /** The memtables must follow each other in the commit order. There must be at least one. */
  public ImmutableMemTables(List<MemTable> oldestFirst) {
    this.oldestFirst = List.copyOf(oldestFirst);
    this.entries = merge(this.oldestFirst);
    this.keyCount = countKeys();
    this.view = new MemTableView(this.oldestFirst.reversed(), List.of());
  }

  private static MemTableEntry[] merge(List<MemTable> oldestFirst) {
    if (oldestFirst.size() == 1) {
      return oldestFirst.getFirst().sorted();
    }
    int middle = oldestFirst.size() / 2;
    MemTableEntry[] older = merge(oldestFirst.subList(0, middle));
    MemTableEntry[] newer = merge(oldestFirst.subList(middle, oldestFirst.size()));
    return KeySort.merge(newer, older);
  }

  private int countKeys() {
    int count = 0;
    for (int i = 0; i < entries.length; i++) {
      if (!isSameKeyAsBefore(i)) {
        count++;
      }
    }
    return count;
  }

  private boolean isSameKeyAsBefore(int index) {
    return oldestFirst.size() > 1
        && index > 0
        && entries[index].key().equals(entries[index - 1].key());
  }

  public List<MemTable> oldestFirst() {
    return oldestFirst;
  }

  public int keyCount() {
    return keyCount;
  }

  /**
   * Visits every key once, with its versions. One visitor gets the lower half of the keys in rising
   * order, and the other visitor gets the upper half. The two visitors may be the same object
   * unless {@link #isLarge()} is true, in which case two threads visit the halves at the same time.
   */
  public void forEachKey(KeyVisitor lower, KeyVisitor upper) {
    int middle = entries.length / 2;
    while (middle < entries.length && isSameKeyAsBefore(middle)) {
      middle++;
    }
    int from = middle;
    inTwo(() -> forEachKey(0, from, lower), () -> forEachKey(from, entries.length, upper));
  }

  private void forEachKey(int from, int to, KeyVisitor visitor) {
    List<VersionNode> versions = new ArrayList<>();
    int i = from;
    while (i < to) {
      Key key = entries[i].key();
      versions.clear();
      do {
        for (VersionNode node = entries[i].newest(); node != null; node = node.older) {
          versions.add(node);
        }
        i++;
      } while (i < to && isSameKeyAsBefore(i));
      visitor.visit(key, view.hasDeletedRanges() ? withRangeDeletes(key, versions) : versions);
    }
  }

  private List<VersionNode> withRangeDeletes(Key key, List<VersionNode> newestFirst) {
    List<VersionNode> all = new ArrayList<>(newestFirst.size() + 1);
    long below = Long.MAX_VALUE;
    for (VersionNode version : newestFirst) {
      long deleted = version.value == null ? 0 : firstRangeDelete(key, version.revision, below);
      if (deleted != 0) {
        all.add(new VersionNode(deleted, null, version));
      }
      all.add(version);
      below = version.revision;
    }
    return all;
  }

  /**
   * Returns the first range delete that covers {@code key}; see {@link
   * MemTableView#firstRangeDelete}.
   */
  public long firstRangeDelete(Key key, long above, long below) {
    return view.firstRangeDelete(key, above, below);
  }

  /**
   * Whether the version of {@code key} that {@code revision} wrote is the newest, so that no later
   * commit in these memtables writes or deletes the key.
   */
  public boolean isNewest(Key key, long revision) {
    VersionNode newest = view.find(key, lastRevision());
    return newest != null && newest.revision() == revision;
  }

  /** The ranges that were deleted, whether they had keys or not. */
  public KeyRanges deletedRanges() {
    if (!view.hasDeletedRanges()) {
      return KeyRanges.NONE;
    }
    List<KeyRange> deleted = new ArrayList<>();
    forEachRecord(logged -> deleted.addAll(logged.deletedRanges()));
    return KeyRanges.of(deleted);
  }

  public void forEachRecord(Consumer<LogRecord> action) {
    for (MemTable memTable : oldestFirst) {
      memTable.forEachRecord(action);
    }
  }

  /** Whether there is enough to write to be worth a second thread. */
  public boolean isLarge() {
    return versionCount() >= LARGE_VERSIONS && !view.hasDeletedRanges();
  }

  private void inTwo(Runnable first, Runnable second) {
    if (isLarge()) {
      Parallel.run(first, second);
    } else {
      first.run();
      second.run();
    }
  }

  public long firstRevision() {
    return oldestFirst.getFirst().records().get(0).revision();
  }

  public long lastRevision() {
    return oldestFirst.getLast().lastRevision();
  }

  public long recordCount() {
    return oldestFirst.stream().mapToLong(memTable -> memTable.records().size()).sum();
  }

  public long versionCount() {
    return oldestFirst.stream().mapToLong(MemTable::versions).sum();
  }
}
