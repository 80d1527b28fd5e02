package io.varve.memtable;

import io.varve.log.SortedWrites;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The memtables at one moment. Immutable; the memtables in it continue growing.
 *
 * <p>A reader takes a view <em>before</em> it looks into the flushed versions. Because a memtable
 * leaves the view only after its versions can be read from the SST files, the reader misses no
 * version.
 *
 * @param unflushed memtables that readers need, newest first; the first memtable takes new commits
 * @param flushed flushed memtables, newest first, which only conflict checks still need
 * @param all the unflushed and the flushed memtables, newest first
 */
public record MemTableView(List<MemTable> unflushed, List<MemTable> flushed, List<MemTable> all) {
  private static final long PAUSE_MS = 3_000;

  /** Beyond this, the reads of the log cost about as much as an earlier flush. */
  private static final int MAX_TIMES_READ = 4;

  MemTableView(List<MemTable> unflushed, List<MemTable> retired) {
    this(unflushed, retired, Stream.concat(unflushed.stream(), retired.stream()).toList());
  }

  /** The memtable that takes new commits. */
  MemTable active() {
    return unflushed.getFirst();
  }

  /** The oldest memtable that waits to be flushed, or null. */
  public @Nullable MemTable oldestImmutable() {
    return unflushed.size() > 1 ? unflushed.getLast() : null;
  }

  /** The memtables that wait to be flushed, oldest first. */
  public List<MemTable> immutable() {
    return unflushed.subList(1, unflushed.size()).reversed();
  }

  /**
   * Returns a view in which a new, empty active memtable is followed by a memtable that holds the
   * newest commit.
   */
  MemTableView insert(MemTable newest) {
    List<MemTable> memTables = new ArrayList<>(unflushed);
    if (!active().isEmpty()) {
      memTables.addFirst(new MemTable());
    }
    memTables.add(1, newest);
    return new MemTableView(List.copyOf(memTables), flushed);
  }

  MemTableView freeze() {
    List<MemTable> memTables = new ArrayList<>(unflushed.size() + 1);
    // What comes is likely to be as much as what came.
    memTables.add(new MemTable(active().keyCount()));
    memTables.addAll(unflushed);
    return new MemTableView(List.copyOf(memTables), flushed);
  }

  /**
   * The newest version of {@code key} at or below {@code snapshot} that is not flushed, or null.
   */
  public @Nullable VersionNode find(Key key, long snapshot) {
    return find(key, snapshot, SortedWrites::reader);
  }

  /**
   * Like {@link #find(Key, long)}. A caller with many neighboring keys keeps the readers between
   * its calls, so that a block of the log is read once, and not for each key.
   */
  public @Nullable VersionNode find(
      Key key, long snapshot, Function<SortedWrites, SortedWrites.Reader> readers) {
    for (int i = 0; i < unflushed.size(); i++) {
      MemTable memTable = unflushed.get(i);
      VersionNode found = VersionNode.at(memTable.newest(key, readers), snapshot);
      long deleted = memTable.deletedRanges().last(key, snapshot);
      if (deleted > (found == null ? 0 : found.revision())) {
        return new VersionNode(deleted, null, null);
      }
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /** Searches all memtables with {@link MemTable#newestIn}. */
  @Nullable WriteInRange newestIn(KeyRange range, long snapshot, boolean onlyPuts) {
    for (MemTable memTable : all) {
      WriteInRange hit = memTable.newestIn(range, snapshot, onlyPuts);
      if (hit != null || memTable.endsAtOrBelow(snapshot)) {
        return hit;
      }
    }
    return null;
  }

  /** Whether any unflushed commit has deleted a range. */
  public boolean hasDeletedRanges() {
    for (int i = 0; i < unflushed.size(); i++) {
      if (!unflushed.get(i).deletedRanges().isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /**
   * The first revision between {@code above} and {@code below}, both exclusive, at which {@code
   * key} was deleted with a range, or 0. If the key had a value at {@code above}, that range delete
   * ends the value.
   */
  public long firstRangeDelete(Key key, long above, long below) {
    for (int i = unflushed.size() - 1; i >= 0; i--) {
      long first = unflushed.get(i).deletedRanges().first(key, above, below);
      if (first != 0) {
        return first;
      }
    }
    return 0;
  }

  /** Whether there is an unflushed version of {@code key}, at any revision. */
  public boolean hasVersion(Key key) {
    for (int i = 0; i < unflushed.size(); i++) {
      if (unflushed.get(i).newest(key) != null) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a flush may still write a version of {@code key}, either for a write of the key or for
   * a range delete that covers the key.
   */
  public boolean mayChange(Key key) {
    for (int i = 0; i < unflushed.size(); i++) {
      if (unflushed.get(i).deletedRanges().last(key, Long.MAX_VALUE) != 0) {
        return true;
      }
    }
    return hasVersion(key);
  }

  /** Commit time of the oldest commit that is not flushed, in ms since 1970; 0 if there is none. */
  public long oldestCommitMs() {
    for (int i = unflushed.size() - 1; i >= 0; i--) {
      if (!unflushed.get(i).isEmpty()) {
        return unflushed.get(i).records().get(0).timeMs();
      }
    }
    return 0;
  }

  /** The number of unflushed records above revision {@code after} and up to {@code upTo}. */
  public long countRecords(long after, long upTo) {
    return unflushed.stream().mapToLong(memTable -> memTable.countRecords(after, upTo)).sum();
  }

  /**
   * Whether a commit fits. Runs cannot take the room of small commits, which go on beside a load.
   */
  public boolean hasRoom(boolean isRun, MemTableLimits limits) {
    long bytes = bytes();
    return bytes < limits.maxRunBytes()
        || (!isRun && bytes - Math.max(0, runBytes() - limits.maxRunBytes()) < limits.maxBytes());
  }

  /** The part of {@link #bytes} that large commits take. */
  long runBytes() {
    return unflushed.stream().filter(each -> each.run() != null).mapToLong(MemTable::bytes).sum();
  }

  /**
   * Whether the runs must be flushed by now: because one of their keys has expired, which only the
   * flush makes known, or because some have left the heap, and are read often or their load has
   * paused.
   */
  public boolean hasOverdueRuns(long nowMs) {
    return runs().anyMatch(run -> MemTables.isLong(run) && run.summary().firstExpiryMs() <= nowMs)
        || runs().mapToDouble(SortedWrites::timesRead).average().orElse(0) > MAX_TIMES_READ
        || (runs().anyMatch(SortedWrites::isInLog)
            && unflushed.stream()
                .noneMatch(
                    each ->
                        each.run() != null && each.records().get(0).timeMs() > nowMs - PAUSE_MS));
  }

  /** The runs that are not flushed. */
  public Stream<SortedWrites> runs() {
    return unflushed.stream().map(MemTable::run).filter(Objects::nonNull);
  }

  public long bytes() {
    long bytes = 0;
    for (MemTable memTable : unflushed) {
      bytes += memTable.bytes();
    }
    return bytes;
  }
}
