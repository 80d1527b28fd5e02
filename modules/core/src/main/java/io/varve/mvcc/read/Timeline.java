package io.varve.mvcc.read;

import io.varve.log.LogRecord;
import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.memtable.MemTable;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.api.StoreException;
import io.varve.mvcc.index.IndexReader;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.StorageIterator;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the commits that changed a range, from its retained versions, and counts them by time. The
 * search works in steps, and holds no resources of the engine between steps. Used by one thread at
 * a time.
 *
 * <p>A scan of the range takes turns with the change index, as in {@link ChangedKeysSearch}.
 */
public final class Timeline {
  private static final int STEP_ROWS = 50_000;

  /** The {@link IndexReader#cost} that takes about as long as one step of the scan. */
  private static final long TURN_COST = 1_000_000;

  /** The most commits that are counted. Their array is up to twice as long. */
  private static final int MAX_COMMITS = 1 << 19;

  /** Versions outside of the period to skip one by one before a seek is cheaper. */
  private static final int STEPS_BEFORE_SEEK = 8;

  private final SnapshotManager snapshots;
  private final KeyRanges keys;

  /** The ranges that are left to read. */
  private final Deque<KeyRange> unread = new ArrayDeque<>();

  private final long snapshot;
  private final long maxRows;

  private long after;
  private long flushedUpTo;

  /** The change index has been read up to this revision. */
  private long indexPosition;

  /** The row at which the next step begins, or null if the step begins a range. */
  private byte @Nullable [] position;

  private long rowsRead;
  private long[] revisions = new long[1 << 10];
  private int size;
  private boolean isPartial;

  Timeline(SnapshotManager snapshots, KeyRanges keys, long snapshot, long maxRows) {
    this.snapshots = snapshots;
    this.keys = keys;
    this.snapshot = snapshot;
    this.maxRows = maxRows;
  }

  /**
   * The commits after {@code from} and up to {@code to}.
   *
   * @param last the revision of the last commit in the bucket, or null if there is none
   */
  public record Bucket(Instant from, Instant to, int commits, @Nullable Revision last) {}

  /**
   * The safe point of the range. Commits below the safe point may be missing, because their
   * versions may be pruned.
   */
  public Revision oldestRevision() {
    return new Revision(Math.min(snapshot, snapshots.registry().oldestOf(keys).value()));
  }

  /** Returns the last revision at or before {@code time}, whether it can be read or not. */
  public Revision revisionAt(Instant time) {
    return new Revision(Math.min(snapshot, snapshots.times().lastRevisionAt(time.toEpochMilli())));
  }

  /**
   * Returns when {@code revision} was committed, or the epoch for revision 0. Throws
   * REVISION_IN_FUTURE and REVISION_LOST.
   */
  public Instant timeOf(Revision revision) {
    snapshots.requireReached(revision);
    return revision.value() == 0 ? Instant.EPOCH : snapshots.times().timeOf(revision.value());
  }

  /**
   * Begins the search for the commits above {@code from} and up to {@code to}, and finds the
   * commits that are not flushed. Returns whether a {@link #step} must follow.
   */
  public boolean begin(Revision from, Revision to) {
    long upTo = Math.min(to.value(), snapshot);
    after = from.value();
    indexPosition = after;
    flushedUpTo = upTo;
    for (MemTable memTable : snapshots.scan().memTables().view().unflushed()) {
      memTable.forEachRecord(
          logged -> {
            flushedUpTo = Math.min(flushedUpTo, logged.previous());
            if (logged.revision() > after && logged.revision() <= upTo && changesRange(logged)) {
              add(logged.revision());
            }
          });
    }
    if (flushedUpTo > after) {
      unread.addAll(keys.ranges());
    }
    return !unread.isEmpty();
  }

  /**
   * Whether a record changes a key of the range. A range delete counts only if it deleted existing
   * keys of the range, so that the result is the same after a flush.
   */
  private boolean changesRange(LogRecord logged) {
    for (Write write : SortedWrites.near(logged.writes(), keys.span())) {
      if (keys.contains(write.key())) {
        return true;
      }
    }
    return logged.deletedRanges().stream()
        .flatMap(deleted -> keys.within(deleted).stream())
        .anyMatch(deleted -> snapshots.scan().hasKeys(deleted, logged.previous()));
  }

  /** Reads the next flushed versions. Returns whether another step must follow. */
  public boolean step() {
    KeyRange range = unread.peek();
    if (range != null) {
      try (StorageIterator rows = snapshots.scan().tables().iterateAll(range)) {
        rows.seek(position == null ? VersionedKeyCodec.lowerBound(range) : position);
        position = read(rows);
        if (position != null && rowsRead + STEP_ROWS < maxRows && readIndex()) {
          unread.clear();
          return false;
        }
      } catch (StoreException e) {
        throw snapshots.damage().note(e);
      }
      if (position == null) {
        unread.remove();
      } else {
        rowsRead += STEP_ROWS;
        isPartial |= rowsRead >= maxRows;
      }
    }
    return !unread.isEmpty() && !isPartial;
  }

  /** Reads the change index for one turn. Returns whether all commits are known now. */
  private boolean readIndex() {
    try (IndexReader index = IndexReader.open(snapshots.scan().tables().storage())) {
      // Below the safe point, the index also has commits that a scan would not find.
      if (after < Math.max(index.coveredAfter(), oldestRevision().value())) {
        return false;
      }
      while (indexPosition < flushedUpTo && index.cost() < TURN_COST) {
        long run = index.runAfter(indexPosition);
        if (run == 0) {
          return true;
        }
        keys.ranges()
            .forEach(range -> index.visit(run, range, entry -> addIfInPeriod(entry.revision())));
        indexPosition = run;
      }
      return indexPosition >= flushedUpTo;
    }
  }

  /** Adds a flushed commit, unless it is outside of the period. Returns whether there is room. */
  private boolean addIfInPeriod(long revision) {
    if (revision > after && revision <= flushedUpTo) {
      add(revision);
    }
    return !isPartial;
  }

  /** Returns the first row of the range that is left, or null. */
  private byte @Nullable [] read(StorageIterator rows) {
    byte[] previous = {};
    int skipped = 0;
    for (int count = 0; rows.valid(); count++) {
      byte[] row = rows.key();
      if (count == STEP_ROWS) {
        return row;
      }
      long revision = VersionedKeyCodec.revision(row);
      boolean isInPeriod = revision > after && revision <= flushedUpTo;
      if (isInPeriod) {
        add(revision);
      }
      skipped = isInPeriod || !VersionedKeyCodec.areOfOneKey(row, previous) ? 0 : skipped + 1;
      previous = row;
      if (skipped < STEPS_BEFORE_SEEK) {
        rows.next();
      } else if (revision > flushedUpTo) {
        rows.seek(VersionedKeyCodec.encode(VersionedKeyCodec.key(row), flushedUpTo));
      } else {
        rows.seek(VersionedKeyCodec.upperBound(VersionedKeyCodec.key(row)));
      }
    }
    return null;
  }

  private void add(long revision) {
    if (size == revisions.length && !isPartial) {
      sortDistinct();
      isPartial = size > MAX_COMMITS;
      if (!isPartial && size > revisions.length / 2) {
        revisions = Arrays.copyOf(revisions, 2 * revisions.length);
      }
    }
    if (!isPartial) {
      revisions[size++] = revision;
    }
  }

  private void sortDistinct() {
    Arrays.sort(revisions, 0, size);
    int distinct = 0;
    for (int i = 0; i < size; i++) {
      if (distinct == 0 || revisions[i] != revisions[distinct - 1]) {
        revisions[distinct++] = revisions[i];
      }
    }
    size = distinct;
  }

  /** Whether the search stopped at its bounds, so that commits may be missing. */
  public boolean isPartial() {
    return isPartial;
  }

  /** The heap bytes of the commits that were found. */
  public long heapBytes() {
    return (long) Long.BYTES * revisions.length;
  }

  /**
   * Divides the time into {@code count} equal buckets, and counts the commits that were found.
   *
   * @param from the start of the first bucket; null for just before the first commit
   */
  public List<Bucket> buckets(@Nullable Instant from, Instant to, int count) {
    sortDistinct();
    Instant start = from != null ? from : beforeFirstCommit(to);
    long spanMs = Math.max(0, to.toEpochMilli() - start.toEpochMilli());
    List<Bucket> buckets = new ArrayList<>(count);
    Instant begin = start;
    int next = 0;
    for (int i = 1; i <= count; i++) {
      Instant end = start.plusMillis(spanMs * i / count);
      long last = i == count ? Revision.MAX_VALUE : revisionAt(end).value();
      int first = next;
      while (next < size && revisions[next] <= last) {
        next++;
      }
      Revision newest = next > first ? new Revision(revisions[next - 1]) : null;
      buckets.add(new Bucket(begin, end, next - first, newest));
      begin = end;
    }
    return buckets;
  }

  private Instant beforeFirstCommit(Instant otherwise) {
    return size == 0 ? otherwise : snapshots.times().timeOf(revisions[0]).minusMillis(1);
  }
}
