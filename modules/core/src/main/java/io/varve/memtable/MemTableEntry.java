package io.varve.memtable;

import io.varve.model.Key;
import java.util.Comparator;

/** A key in a memtable and its versions there: at least one. */
final class MemTableEntry {
  static final Comparator<MemTableEntry> BY_KEY = (left, right) -> left.key.compareTo(right.key);

  private final Key key;

  /** Replaced by one thread at a time, and read by any thread. */
  private volatile VersionNode newest;

  MemTableEntry(Key key, VersionNode first) {
    this.key = key;
    this.newest = first;
  }

  Key key() {
    return key;
  }

  /** The newest version in this memtable, even if the version is not visible yet. */
  VersionNode newest() {
    return newest;
  }

  /** Adds a version, which links to the previously newest version. */
  void add(VersionNode version) {
    newest = version;
  }
}
