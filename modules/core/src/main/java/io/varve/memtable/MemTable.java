package io.varve.memtable;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Invariant;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.history.Attribution;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Holds the versions of consecutive commits in the heap. Single keys are found through a hash
 * table, and the keys are sorted on demand. A large commit has a memtable of its own, which has
 * only the {@linkplain SortedWrites run} of that commit.
 *
 * <p>One thread at a time applies commits, under the commit lock, and any number of threads read
 * without a lock. A commit is applied when it is ordered, before it is visible. Conflict checks see
 * such a commit, but readers do not, because their snapshots are older.
 */
public final class MemTable {
  /**
   * Heap that one version takes in addition to the bytes of its key and value: the objects of key,
   * value, write and node, the hash table's entry, and its share of the commit.
   */
  public static final int OVERHEAD_BYTES = 200;

  /** Bytes that a deleted range takes in a log record in addition to its bounds. */
  private static final int LOG_OVERHEAD_BYTES = 24;

  /**
   * Heap that a deleted range takes for each fragment into which other deleted ranges divide it.
   */
  private static final int FRAGMENT_BYTES = 100;

  private static final int DEFAULT_CAPACITY = 16;

  private final KeyHashTable table;
  private final LazySortedIndex order;
  private final RangeTombstones deletedRanges = new RangeTombstones();
  private final AppendOnlyList<LogRecord> records = new AppendOnlyList<>();

  private final @Nullable SortedWrites run;

  private volatile long lastRevision;
  private volatile long bytes;
  private volatile long versions;

  MemTable() {
    this(DEFAULT_CAPACITY);
  }

  /**
   * Creates a memtable for {@code expectedKeys} keys; the memtable grows if more keys are added.
   */
  MemTable(int expectedKeys) {
    this(expectedKeys, null);
  }

  private MemTable(int expectedKeys, @Nullable SortedWrites run) {
    this.table = new KeyHashTable(expectedKeys);
    this.order = new LazySortedIndex(table.entries());
    this.run = run;
  }

  /** Returns the memtable of a commit whose writes are {@code run}, in constant time. */
  static MemTable of(Commit commit, SortedWrites run) {
    var memTable = new MemTable(DEFAULT_CAPACITY, run);
    memTable.apply(commit.with(run));
    return memTable;
  }

  /** Returns an equal memtable that reads the log, if this is a logged run that passes a test. */
  MemTable evictedIf(Predicate<MemTable> test) {
    SortedWrites logged = run == null ? null : run.inLog();
    return logged != null && test.test(this) && records.get(0) instanceof Commit commit
        ? of(commit, logged)
        : this;
  }

  /** The run of the only commit here, or null if this memtable is a hash table. */
  public @Nullable SortedWrites run() {
    return run;
  }

  /** Whether the versions are read from the log. */
  public boolean isInLog() {
    return run != null && run.isInLog();
  }

  /**
   * Adds a record, whose revision must be above the revisions of all earlier records. Must be
   * called under the commit lock.
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer at a time
  void apply(LogRecord logged) {
    Invariant.check(
        logged.revision() > lastRevision,
        "revisions must increase within a memtable",
        lastRevision,
        logged.revision());
    // First of all: a check without the lock must not take a memtable for an old one.
    lastRevision = logged.revision();
    long added =
        logged instanceof Commit commit ? Attribution.estimateBytes(commit.attribution()) : 0;
    for (KeyRange range : logged.deletedRanges()) {
      added += (long) FRAGMENT_BYTES * deletedRanges.add(range, logged.revision());
      added += estimateBytes(range);
    }
    List<Write> writes = logged.writes();
    added += writes instanceof SortedWrites packed ? packed.heapBytes() : 0;
    for (int i = 0; run == null && i < writes.size(); i++) {
      Write write = writes.get(i);
      add(write, logged.revision());
      added += estimateBytes(write);
    }
    for (IdempotencyRecord record : logged.idempotencyRecords()) {
      added += record.estimateBytes();
    }
    for (Write row : logged.coordinationRows()) {
      added += estimateBytes(row);
    }
    bytes += added;
    versions += writes.size();
    records.append(logged);
  }

  /** Bytes of a deleted range in a log record, estimated. */
  public static long estimateBytes(KeyRange range) {
    long bytes = LOG_OVERHEAD_BYTES;
    bytes += range.start() == null ? 0 : range.start().length();
    bytes += range.end() == null ? 0 : range.end().length();
    return bytes;
  }

  private void add(Write write, long revision) {
    MemTableEntry entry = table.find(write.key());
    if (entry == null) {
      table.insert(new MemTableEntry(write.key(), new VersionNode(revision, write.value(), null)));
    } else {
      entry.add(new VersionNode(revision, write.value(), entry.newest()));
    }
  }

  /** Heap bytes that a write takes in a memtable, estimated. */
  static long estimateBytes(Write write) {
    return (long) write.bytes() + OVERHEAD_BYTES;
  }

  /**
   * The ranges that the commits of this memtable have deleted, including commits that are not
   * visible yet.
   */
  RangeTombstones deletedRanges() {
    return deletedRanges;
  }

  /**
   * Returns the newest version of {@code key} in this memtable, even if the version is not visible
   * yet, or null. Ignores deleted ranges.
   */
  public @Nullable VersionNode newest(Key key) {
    return newest(key, SortedWrites::reader);
  }

  @Nullable VersionNode newest(Key key, Function<SortedWrites, SortedWrites.Reader> readers) {
    if (run != null) {
      Write write = run.find(key, readers);
      return write == null ? null : new VersionNode(lastRevision, write.value(), null);
    }
    MemTableEntry entry = table.find(key);
    return entry == null ? null : entry.newest();
  }

  /** Returns the keys of this memtable in sorted parts. Each key is in exactly one part. */
  List<? extends SortedKeys> sortedKeys() {
    return run == null
        ? order.runs().stream().map(SortedKeys.OfEntries::new).toList()
        : List.of(new SortedKeys.OfRun(run, run.reader(), lastRevision));
  }

  /** The records of this memtable in commit order, both commits and changes of metadata. */
  public AppendOnlyList<LogRecord> records() {
    return records;
  }

  public void forEachRecord(Consumer<LogRecord> action) {
    for (int i = 0; i < records.size(); i++) {
      action.accept(records.get(i));
    }
  }

  /**
   * The newest write above {@code snapshot} to a key of {@code range}, as its commit and key, or
   * null. The time taken grows with the number of commits above the snapshot, whatever the range
   * is.
   *
   * @param onlyPuts whether to ignore deletes
   */
  @Nullable WriteInRange newestIn(KeyRange range, long snapshot, boolean onlyPuts) {
    for (int i = records.size() - 1; i >= 0; i--) {
      LogRecord logged = records.get(i);
      if (logged.revision() <= snapshot) {
        return null;
      }
      for (KeyRange deleted : logged.deletedRanges()) {
        if (!onlyPuts && range.overlaps(deleted)) {
          return new WriteInRange(range.intersection(deleted).first(), logged.revision(), false);
        }
      }
      List<Write> writes = SortedWrites.near(logged.writes(), range);
      for (int w = 0; w < writes.size(); w++) {
        Write write = writes.get(w);
        if ((!onlyPuts || write.value() != null) && range.contains(write.key())) {
          return new WriteInRange(write.key(), logged.revision(), true);
        }
      }
    }
    return null;
  }

  /** The record of exactly {@code revision}, or null. */
  @Nullable LogRecord find(long revision) {
    int index = lastAtOrBelow(revision, LogRecord::revision);
    return index >= 0 && records.get(index).revision() == revision ? records.get(index) : null;
  }

  /** The last record made at or before {@code timeMs}, or null. */
  public @Nullable LogRecord lastRecordAt(long timeMs) {
    int index = lastAtOrBelow(timeMs, LogRecord::timeMs);
    return index < 0 ? null : records.get(index);
  }

  /**
   * Passes the records above {@code revision} to {@code take} in order, until {@code take} returns
   * false. Returns whether {@code take} accepted all records.
   */
  boolean forEachAfter(long revision, Predicate<LogRecord> take) {
    int size = records.size();
    for (int i = lastAtOrBelow(revision, LogRecord::revision) + 1; i < size; i++) {
      if (!take.test(records.get(i))) {
        return false;
      }
    }
    return true;
  }

  /** The number of records above revision {@code after} and up to {@code upTo}. */
  int countRecords(long after, long upTo) {
    int before = lastAtOrBelow(after, LogRecord::revision);
    return Math.max(0, lastAtOrBelow(upTo, LogRecord::revision) - before);
  }

  /** The index of the last record whose {@code number} is at or below a limit, or -1. */
  private int lastAtOrBelow(long limit, ToLongFunction<LogRecord> number) {
    int low = 0;
    int high = records.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (number.applyAsLong(records.get(middle)) <= limit) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  boolean isEmpty() {
    return records.size() == 0;
  }

  /** Whether this memtable has at least one record, and no record above {@code snapshot}. */
  boolean endsAtOrBelow(long snapshot) {
    return !isEmpty() && lastRevision <= snapshot;
  }

  /** The highest revision here; 0 if empty. */
  public long lastRevision() {
    return lastRevision;
  }

  /** Estimated heap bytes. */
  public long bytes() {
    return bytes;
  }

  public long versions() {
    return versions;
  }

  int keyCount() {
    return table.entries().size();
  }
}
