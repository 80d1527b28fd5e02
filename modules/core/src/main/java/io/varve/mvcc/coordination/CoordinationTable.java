package io.varve.mvcc.coordination;

import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.log.codec.VersionValueCodec;
import io.varve.memtable.ImmutableMemTables;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.mvcc.table.Flush;
import io.varve.mvcc.table.Table;
import io.varve.storage.ColumnFamily;
import io.varve.storage.SortedRowWriter;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The rows of locks and queues, which have no versions and belong to no user key. Reads see all
 * ordered commits, whether visible or not. Thread-safe.
 *
 * <p>Flushed rows lie in {@link ColumnFamily#CURRENT}, and are ingested with the flushed revision:
 *
 * <pre>
 * q | key of the row | value, see {@link VersionValueCodec} |
 * </pre>
 */
public final class CoordinationTable implements Table {

  /** The beginning of the row of a job's value, before the name of its queue and a zero byte. */
  public static final Key JOB_VALUES = Key.of("v");

  private static final byte PREFIX = 'q';

  private final StorageService storage;
  private final ConcurrentNavigableMap<Key, Unflushed> unflushed = new ConcurrentSkipListMap<>();
  private volatile long lastRevision;

  /** Rises after an ingestion, and before its rows leave {@link #unflushed}. */
  private volatile long flushed;

  private record Unflushed(long revision, @Nullable Value value) {}

  public CoordinationTable(StorageService storage) {
    this.storage = storage;
  }

  @Override
  public void apply(LogRecord commit) {
    for (Write row : commit.coordinationRows()) {
      lastRevision = commit.revision();
      unflushed.put(row.key(), new Unflushed(commit.revision(), row.value()));
    }
  }

  /** Returns the revision that must be visible before a caller may learn what was just read. */
  public Revision lastRevision() {
    return new Revision(lastRevision);
  }

  /** Returns the value of a row, or null. */
  public @Nullable Value get(Key key) {
    Unflushed recent = unflushed.get(key);
    return recent == null ? getFlushed(key) : recent.value;
  }

  /** Returns the value that a row had at the last flush, or null. */
  public @Nullable Value getFlushed(Key key) {
    byte[] stored = storage.get(ColumnFamily.CURRENT, storedKey(key));
    return stored == null ? null : VersionValueCodec.decode(stored);
  }

  /**
   * Returns the first {@code limit} rows of a range, which must have an end. The result may show a
   * part of a commit that is ordered meanwhile.
   */
  public NavigableMap<Key, Value> scan(KeyRange range, int limit) {
    while (true) {
      long before = flushed;
      NavigableMap<Key, Value> rows =
          merge(range.first(), Objects.requireNonNull(range.end()), limit);
      if (flushed == before) {
        return rows;
      }
    }
  }

  private NavigableMap<Key, Value> merge(Key start, Key end, int limit) {
    NavigableMap<Key, Value> found = new TreeMap<>();
    try (StorageIterator rows =
        storage.iterate(ColumnFamily.CURRENT, storedKey(start), storedKey(end))) {
      for (rows.seekToFirst(); found.size() < limit && rows.valid(); rows.next()) {
        byte[] stored = rows.key();
        Key key = Key.wrap(Arrays.copyOfRange(stored, 1, stored.length));
        Unflushed recent = unflushed.get(key);
        Value value = recent == null ? VersionValueCodec.decode(rows.value()) : recent.value;
        if (value != null) {
          found.put(key, value);
        }
      }
    }
    for (Map.Entry<Key, Unflushed> recent : unflushed.subMap(start, end).entrySet()) {
      if (found.size() == limit && recent.getKey().compareTo(found.lastKey()) > 0) {
        break;
      }
      Value value = recent.getValue().value;
      if (value != null) {
        found.put(recent.getKey(), value);
      }
      if (found.size() > limit) {
        found.pollLastEntry();
      }
    }
    return found;
  }

  @Override
  public void addRows(Flush flush) {
    ImmutableMemTables immutable = flush.memTables();
    flush.addCurrentRows(
        current -> write(immutable, current), () -> noteFlushed(immutable.lastRevision()));
  }

  /** Returns the bytes of the stored rows that it deletes. */
  private long write(ImmutableMemTables immutable, SortedRowWriter current) {
    Map<Key, Write> newest = new TreeMap<>();
    immutable.forEachRecord(
        logged -> logged.coordinationRows().forEach(row -> newest.put(row.key(), row)));
    long deletedBytes = 0;
    for (Write row : newest.values()) {
      byte[] key = storedKey(row.key());
      if (row.value() != null) {
        current.put(key, VersionValueCodec.encode(row.value()));
        continue;
      }
      byte[] stored = storage.get(ColumnFamily.CURRENT, key);
      if (stored != null) { // a job that was finished before its flush needs no tombstone
        current.delete(key);
        deletedBytes += key.length + stored.length;
      }
    }
    return deletedBytes;
  }

  /**
   * Changes the stored rows atomically, without a commit. Only for a restored copy that is not open
   * yet. The rows must have different keys.
   */
  public void ingest(List<Write> rows) {
    try (SstIngestion current = storage.ingest(ColumnFamily.CURRENT)) {
      for (Write row : rows.stream().sorted(Comparator.comparing(Write::key)).toList()) {
        if (row.value() == null) {
          current.delete(storedKey(row.key()));
        } else {
          current.put(storedKey(row.key()), VersionValueCodec.encode(row.value()));
        }
      }
      current.commit();
    }
  }

  /** Drops the rows up to {@code revision} from the heap, after their ingestion. */
  private void noteFlushed(long revision) {
    flushed = revision;
    unflushed.values().removeIf(row -> row.revision <= revision);
  }

  /** Whether the flushed state of a store has ever had a lock or a job. */
  public static boolean wasUsed(StorageService storage) {
    return storage.first(ColumnFamily.CURRENT, lowerBound(), upperBound()) != null;
  }

  /** Returns a row key below all stored rows. */
  public static byte[] lowerBound() {
    return new byte[] {PREFIX};
  }

  /** Returns a row key above all stored rows. */
  public static byte[] upperBound() {
    return new byte[] {PREFIX + 1};
  }

  /** Returns the name of the queue if a row is the value of a job, or else null. */
  public static @Nullable Key queueOfJobValue(Key row) {
    return row.startsWith(JOB_VALUES)
        ? Key.wrap(Arrays.copyOfRange(row.array(), 1, indexOfZero(row)))
        : null;
  }

  /**
   * Returns the stored key between the job values of the queues below {@code name} and those of all
   * other queues. Null stands for a name above all names.
   */
  public static byte[] jobValuesFrom(@Nullable Key name) {
    if (name == null) {
      return upperBound();
    }
    int length = indexOfZero(name); // no name has a zero byte, so what follows makes no difference
    boolean isCut = length < name.length();
    ByteBuffer bound = ByteBuffer.allocate(2 + length + (isCut ? 1 : 0));
    bound.put(PREFIX).put(JOB_VALUES.array()).put(name.array(), 0, length);
    return (isCut ? bound.put((byte) 1) : bound).array();
  }

  private static int indexOfZero(Key key) {
    int index = 0;
    while (index < key.length() && key.array()[index] != 0) {
      index++;
    }
    return index;
  }

  private static byte[] storedKey(Key key) {
    return ByteBuffer.allocate(1 + key.length()).put(PREFIX).put(key.array()).array();
  }
}
