package io.varve.memtable;

import io.varve.model.Key;
import java.util.Comparator;

/** A key in a memtable and its versions there: at least one. */
final class MemTableEntry {
  static final Comparator<MemTableEntry> BY_KEY = (left, right) -> left.key.compareTo(right.key);

  private final Key key;

  /** Replaced by one thread at a time, read by any. */
  private volatile VersionNode newest;

  MemTableEntry(Key key, VersionNode first) {
    this.key = key;
    this.newest = first;
  }

  Key key() {
    return key;
  }

  /** The newest version here, visible or not. */
  VersionNode newest() {
    return newest;
  }

  /** Adds a version, which links to the one that was the newest. */
  void add(VersionNode version) {
    newest = version;
  }
}
