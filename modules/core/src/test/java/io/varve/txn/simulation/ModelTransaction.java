package io.varve.txn.simulation;

import io.varve.log.Write;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.RevisionKey;
import io.varve.model.ScanOptions;
import io.varve.model.Value;
import io.varve.txn.conflict.Conflict;
import io.varve.txn.options.Isolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What a transaction has read and written, and what it must see. */
final class ModelTransaction {
  final Isolation isolation;
  final long snapshot;
  final long deadlineNanos;
  final TreeMap<Key, Optional<Value>> writes = new TreeMap<>();
  int operations;
  long bytes;

  /** Where a scan in pages goes on, or null. */
  @Nullable KeyRange rest;

  boolean restReverse;

  /** Ranges that were deleted; what is written in them came later. */
  private final List<KeyRange> deletedRanges = new ArrayList<>();

  /** Puts whose keys the commit generates, which scans do not see. */
  private final List<Write> appends = new ArrayList<>();

  private final TreeSet<Key> keysRead = new TreeSet<>();
  private final List<KeyRange> rangesRead = new ArrayList<>();

  private final long readTimeMs;

  ModelTransaction(Isolation isolation, long snapshot, long readTimeMs, long deadlineNanos) {
    this.readTimeMs = readTimeMs;
    this.isolation = isolation;
    this.snapshot = snapshot;
    this.deadlineNanos = deadlineNanos;
  }

  @Nullable Entry get(ModelStore model, Key key) {
    Optional<Value> own = writes.get(key);
    if (own == null && deletedKeys().contains(key)) {
      return null;
    }
    if (own == null) {
      keysRead.add(key);
      return unexpired(model.get(key, snapshot), readTimeMs);
    }
    return own.isEmpty() ? null : unexpired(new Entry(key, own.get(), Revision.ZERO), readTimeMs);
  }

  /** Returns {@code entry} with nothing of its value but the expiry. */
  static @Nullable Entry head(@Nullable Entry entry) {
    return entry == null
        ? null
        : new Entry(
            entry.key(), Value.EMPTY.expiringAt(entry.value().expiresAtMs()), entry.revision());
  }

  static @Nullable Entry unexpired(@Nullable Entry entry, long timeMs) {
    long expiry = entry == null ? Value.NEVER : entry.value().expiresAtMs();
    return expiry == Value.NEVER || expiry > timeMs ? entry : null;
  }

  /** Whether a key that it has read, and that conflicts, has expired since it began. */
  boolean missedAnExpiry(ModelStore model, long nowMs) {
    return model.scan(KeyRange.ALL, snapshot).stream()
        .map(Entry::key)
        .filter(keysRead::contains)
        .filter(key -> isolation == Isolation.SERIALIZABLE || writes.containsKey(key))
        .anyMatch(key -> hasExpiredSinceBegin(model, key, nowMs));
  }

  boolean hasExpiredSinceBegin(ModelStore model, Key key, long nowMs) {
    Entry entry = unexpired(model.get(key, snapshot), readTimeMs);
    return entry != null && unexpired(entry, nowMs) == null;
  }

  /** Everything it sees in a range, in the order of a scan. */
  List<Entry> scan(ModelStore model, KeyRange range, boolean reverse) {
    TreeMap<Key, Entry> seen = new TreeMap<>();
    model.scan(range, snapshot).stream()
        .filter(entry -> !deletedKeys().contains(entry.key()))
        .forEach(entry -> seen.put(entry.key(), entry));
    writes.forEach(
        (key, value) -> {
          if (range.contains(key)) {
            if (value.isEmpty()) {
              seen.remove(key);
            } else {
              seen.put(key, new Entry(key, value.get(), Revision.ZERO));
            }
          }
        });
    seen.values().removeIf(entry -> unexpired(entry, readTimeMs) == null);
    return List.copyOf((reverse ? seen.descendingMap() : seen).values());
  }

  /** Notes the part of a range that a page has answered for: all of it but the rest. */
  void hasRead(KeyRange range, @Nullable KeyRange left, boolean reverse) {
    if (left == null) {
      rangesRead.add(range);
    } else if (reverse) {
      rangesRead.add(new KeyRange(left.end(), range.end()));
    } else {
      rangesRead.add(new KeyRange(range.start(), left.start()));
    }
  }

  /** What was written at a savepoint. */
  private record Mark(
      TreeMap<Key, Optional<Value>> writes, List<KeyRange> deletedRanges, long bytes) {}

  private final List<Mark> savepoints = new ArrayList<>();

  int savepoint() {
    savepoints.add(new Mark(new TreeMap<>(writes), List.copyOf(deletedRanges), bytes));
    return savepoints.size();
  }

  int savepoints() {
    return savepoints.size();
  }

  void rollbackTo(int savepoint) {
    savepoints.subList(savepoint, savepoints.size()).clear();
    Mark mark = savepoints.getLast();
    writes.clear();
    writes.putAll(mark.writes);
    deletedRanges.clear();
    deletedRanges.addAll(mark.deletedRanges);
    bytes = mark.bytes;
  }

  void write(Key key, Optional<Value> value) {
    bytes = bytesAfter(key, value);
    operations++;
    writes.put(key, value);
  }

  void append(Key pending, Value value) {
    bytes += bytesOf(pending, Optional.of(value));
    operations++;
    appends.add(new Write(pending, value));
  }

  void deleteRange(KeyRange range) {
    operations++;
    writes.entrySet().stream()
        .filter(own -> range.contains(own.getKey()))
        .forEach(own -> bytes -= bytesOf(own.getKey(), own.getValue()));
    writes.keySet().removeIf(range::contains);
    appends.removeIf(own -> range.contains(own.key()));
    if (!range.isEmpty()) {
      deletedRanges.add(range);
    }
  }

  private KeyRanges deletedKeys() {
    return KeyRanges.of(deletedRanges);
  }

  boolean hasWrites() {
    return !writes.isEmpty() || !deletedRanges.isEmpty();
  }

  /** The ranges that its commit deletes: those with keys in them. */
  List<KeyRange> deletedRanges(ModelStore model) {
    return deletedKeys().ranges().stream()
        .filter(range -> !model.scan(range, snapshot).isEmpty())
        .toList();
  }

  /** The writes that its commit makes versions of: not those that delete nothing. */
  List<Write> changes(ModelStore model) {
    List<Write> changes = new ArrayList<>();
    for (Write own : appends) {
      changes.add(new Write(RevisionKey.renumber(own.key(), changes.size()), own.value()));
    }
    writes.forEach(
        (key, value) -> {
          if (value.isPresent() || model.get(key, snapshot) != null) {
            changes.add(new Write(key, value.orElse(null)));
          }
        });
    for (KeyRange range : deletedKeys().ranges()) {
      for (Entry entry : model.scan(range, snapshot)) {
        if (!writes.containsKey(entry.key())) {
          changes.add(new Write(entry.key(), null));
        }
      }
    }
    return changes;
  }

  long bytesAfter(Key key, Optional<Value> value) {
    long replaced =
        writes.containsKey(key) ? bytesOf(key, writes.getOrDefault(key, Optional.empty())) : 0;
    return bytes + bytesOf(key, value) - replaced;
  }

  private static long bytesOf(Key key, Optional<Value> value) {
    return (long) key.length() + value.map(Value::length).orElse(0);
  }

  /** Whether the commit must be refused: by commits after its snapshot, key by key. */
  boolean conflicts(ModelStore model) {
    return model.commitsAbove(snapshot).stream().anyMatch(this::conflicts);
  }

  private boolean conflicts(ModelStore.ModelCommit commit) {
    return writes.keySet().stream().anyMatch(commit::touches)
        || deletedRanges.stream().anyMatch(commit::touches)
        || (isolation == Isolation.SERIALIZABLE
            && (keysRead.stream().anyMatch(commit::touches)
                || rangesRead.stream().anyMatch(commit::touches)));
  }

  /** The revisions and keys that a reported conflict may name, with their kinds. */
  boolean explains(ModelStore model, Conflict conflict) {
    Key key = conflict.key();
    if (key == null || conflict.snapshotRevision().value() != snapshot) {
      return false;
    }
    boolean written =
        model.commitsAbove(snapshot).stream()
            .anyMatch(
                commit ->
                    commit.revision() == conflict.conflictRevision().value()
                        && commit.touches(key));
    boolean touched =
        switch (conflict.kind()) {
          case WRITE_WRITE -> writes.containsKey(key) || deletedKeys().contains(key);
          case READ_WRITE -> keysRead.contains(key);
          case RANGE -> rangesRead.stream().anyMatch(range -> range.contains(key));
          case TOO_OLD, EXPIRED, LEASE_LOST -> false;
        };
    return written && touched;
  }

  /** The first page of {@code all}, as a scan with these options must cut it. */
  static List<Entry> firstPage(List<Entry> all, ScanOptions options) {
    List<Entry> page = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : all) {
      if (page.size() >= options.limit() || bytes >= options.maxBytes()) {
        break;
      }
      page.add(entry);
      bytes += entry.key().length() + entry.value().length();
    }
    return page;
  }

  Map<Key, Optional<Value>> writes() {
    return writes;
  }
}
