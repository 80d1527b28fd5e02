package io.varve.memtable;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The distinct keys of all unflushed memtables within a range, in order, for scans and for flushes.
 * Used by one thread.
 */
public final class MemTableCursor {
  private final int step;

  /** The sources that are on the current key; those of newer memtables come first. */
  private final List<Source> current = new ArrayList<>();

  private final PriorityQueue<Source> ahead = new PriorityQueue<>();

  public MemTableCursor(MemTableView view, KeyRange range, boolean reverse) {
    this.step = reverse ? -1 : 1;
    for (MemTable memTable : view.unflushed()) {
      for (SortedKeys keys : memTable.sortedKeys()) {
        int from = keys.indexOf(range.start(), 0);
        int to = keys.indexOf(range.end(), keys.size());
        if (from < to) {
          ahead.add(new Source(keys, ahead.size(), reverse ? to - 1 : from, to - from));
        }
      }
    }
    gather(ahead.poll());
  }

  /** The key the cursor is on, or null past the end. */
  public @Nullable Key key() {
    return current.isEmpty() ? null : current.getFirst().key;
  }

  /** The newest version of the key at or below {@code snapshot}, or null. */
  public @Nullable VersionNode version(long snapshot) {
    for (Source source : current) {
      VersionNode version = VersionNode.at(source.newest(), snapshot);
      if (version != null) {
        return version;
      }
    }
    return null;
  }

  /** Adds all versions of the key, newest first. */
  void addVersions(List<VersionNode> versions) {
    for (int i = 0; i < current.size(); i++) {
      for (VersionNode node = current.get(i).newest(); node != null; node = node.older()) {
        versions.add(node);
      }
    }
  }

  public void next() {
    Source nearest = null;
    while (!current.isEmpty()) {
      Source passed = current.removeLast();
      if (passed.advance()) {
        if (nearest != null) {
          ahead.add(nearest);
        }
        nearest = passed;
      }
    }
    // Where the memtables hardly overlap, one source stays the nearest, and outside of the queue.
    if (nearest != null && !ahead.isEmpty() && ahead.element().compareTo(nearest) < 0) {
      Source overtaken = nearest;
      nearest = ahead.remove();
      ahead.add(overtaken);
    }
    gather(nearest == null ? ahead.poll() : nearest);
  }

  private void gather(@Nullable Source nearest) {
    if (nearest != null) {
      current.add(nearest);
      while (!ahead.isEmpty() && ahead.element().key.equals(nearest.key)) {
        current.add(ahead.remove());
      }
    }
  }

  /** A position among sorted keys. */
  private final class Source implements Comparable<Source> {
    private final SortedKeys keys;

    /** Lower for newer memtables. */
    private final int age;

    private int at;
    private int left;
    private Key key;

    /** The first bytes of the key, which decide most comparisons. */
    private long head;

    Source(SortedKeys keys, int age, int at, int left) {
      this.keys = keys;
      this.age = age;
      this.at = at;
      this.left = left;
      this.key = load();
    }

    private Key load() {
      Key loaded = keys.key(at);
      head = Key.eightBytes(loaded.array(), 0, loaded.length());
      return loaded;
    }

    VersionNode newest() {
      return keys.newest(at);
    }

    /** Returns false at the end. */
    boolean advance() {
      if (--left == 0) {
        return false;
      }
      at += step;
      key = load();
      return true;
    }

    @Override
    public int compareTo(Source other) {
      int order =
          head != other.head ? Long.compareUnsigned(head, other.head) : key.compareTo(other.key);
      return order != 0 ? order * step : Integer.compare(age, other.age);
    }
  }
}
