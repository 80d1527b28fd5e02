package io.varve.mvcc.read;

import io.varve.commit.Watermarks;
import io.varve.log.Commit;
import io.varve.log.CommitLog;
import io.varve.log.LogBounds;
import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.log.SortedWrites;
import io.varve.memtable.MemTables;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Attribution;
import io.varve.model.history.CommitRecord;
import io.varve.model.history.CommitRecord.KeyWrite;
import io.varve.mvcc.index.FlushedCommit;
import io.varve.mvcc.index.KeyCountTable;
import io.varve.mvcc.index.StoredVersions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the durable commits in order: from the memtables while the commits are still there, and
 * otherwise from the log. Thread-safe.
 */
public final class CommitReader {
  /** The number of writes above which {@link #keysOf} returns ranges in place of single keys. */
  private static final int MAX_SINGLE_KEYS = 10_000;

  private final MemTables memTables;
  private final LongSupplier damagedUpTo;
  private final CommitLog log;
  private final Watermarks watermarks;
  private final SnapshotManager snapshots;
  private final LogPins pins;

  /** No reader gets a commit up to this revision any more. */
  private volatile long erasedTo;

  public CommitReader(
      MemTables memTables,
      CommitLog log,
      LongSupplier damagedUpTo,
      Watermarks watermarks,
      SnapshotManager snapshots,
      LogPins pins) {
    this.memTables = memTables;
    this.damagedUpTo = damagedUpTo;
    this.log = log;
    this.watermarks = watermarks;
    this.snapshots = snapshots;
    this.pins = pins;
  }

  /**
   * Consecutive commits.
   *
   * @param commits the commits, oldest first
   * @param upTo every commit up to this revision is in this batch or precedes this batch
   */
  public record Batch(List<Commit> commits, long upTo) {}

  /** The newest revision that is visible and durable. */
  public long newest() {
    return watermarks.settled();
  }

  /** The revision above which commits are still in the log, without known damage. */
  public long base() {
    return Math.max(log.bounds().base(), damagedUpTo.getAsLong());
  }

  /**
   * Withholds the commits up to {@code revision}, which were trimmed for an erasure. The commits
   * are withheld even from readers that could still find them in the heap or in an open file.
   */
  public void withhold(long revision) {
    erasedTo = revision;
  }

  /**
   * Registers {@code listener}, which is called whenever {@link #newest} may have risen. The
   * listener must return at once, because it runs on a committing thread. There is only one
   * listener, so a later call replaces the earlier listener.
   */
  public void onAdvance(Runnable listener) {
    watermarks.onSettled(listener);
  }

  /**
   * Returns a reader of the commits after {@code revision}. Throws REVISION_PRUNED if some of them
   * were trimmed from the log, REVISION_LOST if a crash has lost the revision, and
   * REVISION_IN_FUTURE.
   */
  public Reader after(Revision revision) {
    snapshots.requireReached(revision);
    long base = log.bounds().base();
    if (revision.value() < base) {
      throw StoreErrors.commitTrimmed(revision, new Revision(base + 1));
    }
    return new Reader(revision.value());
  }

  /**
   * Returns a reader of the commits after {@code revision}, whether or not the log still has them.
   * Throws REVISION_LOST and REVISION_IN_FUTURE.
   */
  public Reader afterEvenIfTrimmed(Revision revision) {
    snapshots.requireReached(revision);
    return new Reader(revision.value());
  }

  /**
   * Rebuilds, from the stored versions, the changes that the commits above {@code after} made to
   * {@code range}, or the first of those commits. These commits have only the writes to that range,
   * in the order of their keys, and no label or transaction id. May scan the range.
   *
   * @param maxBytes the heap that the commits may take; with 0, the range must be unchanged
   * @return null if one commit far exceeds that limit, or if prune may have removed one of their
   *     writes
   */
  public @Nullable Batch fromHistory(KeyRange range, long after, long maxBytes) {
    long base = base();
    Batch found =
        after < base ? new HistoryReplay(snapshots, range, after, maxBytes).readUpTo(base) : null;
    return found == null || found.upTo() > newest() ? null : found;
  }

  /**
   * Returns the commit of {@code revision} with at most {@code maxWrites} of its writes to keys in
   * {@code shown}. If the commit changed no such key, only its time is returned, unless {@code
   * shown} has all keys. A commit that has left the log is rebuilt from its stored versions. Throws
   * REVISION_PRUNED if those may all be removed, and NOT_FOUND if the revision belongs to a change
   * of metadata and not to a commit. Unless {@code shown} has all keys, such a change looks like a
   * commit of other keys.
   */
  public CommitRecord commit(Revision revision, KeyRanges shown, int maxWrites) {
    return read(
        revision,
        () -> describe(revision, shown, maxWrites),
        flushed -> describe(flushed, shown, maxWrites));
  }

  private <T> T read(
      Revision revision, Supplier<T> fromLog, Function<FlushedCommit, T> fromVersions) {
    snapshots.requireReached(revision);
    try {
      return fromLog.get();
    } catch (StoreException e) {
      if (e.code() != ErrorCode.REVISION_PRUNED) {
        throw snapshots.damage().note(e);
      }
    }
    try {
      return fromVersions.apply(new FlushedCommit(snapshots.scan().tables(), revision.value()));
    } catch (StoreException e) {
      throw snapshots.damage().note(e);
    }
  }

  private CommitRecord describe(FlushedCommit commit, KeyRanges shown, int maxWrites) {
    long revision = commit.revision();
    // First: prune removes an author and a time only after the versions of their commit.
    Attribution attribution = snapshots.reader().attributionOf(revision);
    Instant time = snapshots.times().timeOf(revision);
    FlushedCommit.Keys keys = commit.keysAmong(shown);
    List<KeyWrite> writes;
    try (var stored = new StoredVersions(commit.tables(), KeyRange.ALL)) {
      writes =
          keys.first().stream()
              .filter(write -> stored.contains(write.key(), revision))
              .limit(maxWrites + 1L)
              .toList();
    }
    KeyRanges missing =
        writes.isEmpty()
            ? keysOf(keys, revision, shown).intersection(prunedBy(revision))
            : KeyRanges.NONE;
    if (!missing.isEmpty()) {
      throw snapshots.registry().pruned(revision, missing);
    }
    return new CommitRecord(
        new Revision(revision),
        time,
        null,
        null,
        writes.isEmpty() && !shown.cover(KeyRange.ALL) ? null : attribution,
        List.of(),
        writes.stream().limit(maxWrites).toList(),
        writes.size() > maxWrites || keys.rest() != null);
  }

  /**
   * Returns the keys of {@code among} that the commit of {@code revision} may have changed. For a
   * large commit, these include the keys between its writes. If the commit has left the log and
   * some of its keys are forgotten, these include all keys that are pruned at that commit. Throws
   * NOT_FOUND, REVISION_IN_FUTURE and REVISION_LOST as {@link #commit} does.
   */
  public KeyRanges keysOf(Revision revision, KeyRanges among) {
    return read(
        revision,
        () -> {
          Commit commit = find(revision, among);
          return commit == null ? KeyRanges.NONE : keysOf(commit, among);
        },
        flushed -> keysOf(flushed.keysAmong(among), revision.value(), among));
  }

  private KeyRanges keysOf(Commit commit, KeyRanges among) {
    List<KeyRange> found = new ArrayList<>(commit.deletedRanges());
    if (commit.writes() instanceof SortedWrites sorted && sorted.size() > MAX_SINGLE_KEYS) {
      // A pruned range must not count as changed only because it lies between two writes.
      KeyRanges pruned = prunedBy(commit.revision());
      Stream.of(among.minus(pruned), among.intersection(pruned))
          .flatMap(keys -> keys.ranges().stream())
          .map(sorted::in)
          .filter(writes -> !writes.isEmpty())
          .map(writes -> new KeyRange(writes.getFirst().key(), writes.getLast().key().successor()))
          .forEach(found::add);
    } else {
      commit.writes().forEach(write -> found.add(KeyRange.single(write.key())));
    }
    return among.intersection(KeyRanges.of(found));
  }

  private KeyRanges keysOf(FlushedCommit.Keys found, long revision, KeyRanges among) {
    Stream<KeyRange> first = found.first().stream().map(write -> KeyRange.single(write.key()));
    KeyRanges known = KeyRanges.of(Stream.concat(first, Stream.ofNullable(found.rest())).toList());
    // Without a key of its own, a reader must not learn whether other keys were pruned.
    boolean isComplete = found.isComplete() && (!known.isEmpty() || among.cover(KeyRange.ALL));
    return (isComplete ? known : known.union(prunedBy(revision))).intersection(among);
  }

  /** Returns the keys that may have lost a version of this revision. */
  private KeyRanges prunedBy(long revision) {
    return snapshots.registry().safePoints().byKey().keysWhere(safePoint -> safePoint >= revision);
  }

  /** Whether the commit of {@code revision} is known to have this author. */
  public boolean isBy(Revision revision, String author) {
    snapshots.requireReached(revision);
    return author.equals(Attribution.authorOf(snapshots.reader().attributionOf(revision.value())));
  }

  /** Whether a commit that changed keys also added or acknowledged jobs. Does not need the log. */
  public boolean hasJobs(Revision revision) {
    LogRecord recent = memTables.find(revision.value());
    return recent == null
        ? new KeyCountTable(snapshots.scan().tables().storage()).hasJobs(revision.value())
        : !recent.coordinationRows().isEmpty();
  }

  /** Returns a commit of the log, or null if the revision must look like a commit of other keys. */
  private @Nullable Commit find(Revision revision, KeyRanges shown) {
    // In this order: a commit leaves the memtables only after it is in the log.
    Commit commit = memTables.commit(revision.value());
    if (commit == null && revision.value() > 0) {
      LogBounds bounds = log.bounds();
      if (revision.value() <= bounds.base()) {
        long oldest = bounds.first() == 0 ? bounds.base() + 1 : bounds.first();
        throw StoreErrors.commitTrimmed(revision, new Revision(oldest));
      }
      commit = log.get(revision.value());
    }
    if (commit == null && (revision.value() == 0 || shown.cover(KeyRange.ALL))) {
      throw StoreErrors.noSuchCommit(revision);
    }
    return commit;
  }

  private CommitRecord describe(Revision revision, KeyRanges shown, int maxWrites) {
    Commit commit = find(revision, shown);
    if (commit == null) {
      Instant time = snapshots.times().timeOf(revision.value());
      return new CommitRecord(revision, time, null, null, null, List.of(), List.of(), false);
    }
    List<KeyWrite> writes =
        SortedWrites.near(commit.writes(), shown.span()).stream()
            .filter(write -> shown.contains(write.key()))
            .limit(maxWrites + 1L)
            .map(write -> new KeyWrite(write.key(), write.value() == null))
            .toList();
    List<KeyRange> deletedRanges =
        commit.deletedRanges().stream().flatMap(range -> shown.within(range).stream()).toList();
    boolean isHidden = writes.isEmpty() && deletedRanges.isEmpty() && !shown.cover(KeyRange.ALL);
    return new CommitRecord(
        revision,
        Instant.ofEpochMilli(commit.timeMs()),
        isHidden ? null : commit.provenance().transactionId(),
        isHidden ? null : commit.provenance().label(),
        isHidden ? null : commit.attribution(),
        deletedRanges,
        writes.stream().limit(maxWrites).toList(),
        writes.size() > maxWrites);
  }

  /** Prevents the log after {@code revision} from being trimmed, for a later reader. */
  public LogPins.Pin pin(Revision revision) {
    return pins.pin(revision.value());
  }

  /** Returns a reader of the commits after {@link #newest}. */
  public Reader fromNewest() {
    return new Reader(newest());
  }

  /**
   * Reads commits forward. Used by one thread at a time. Does not keep the log from being trimmed.
   */
  public final class Reader implements AutoCloseable {
    private long after;
    private @Nullable LogCursor cursor;

    private Reader(long after) {
      this.after = after;
    }

    /** The revision up to which everything was read. */
    public long position() {
      return after;
    }

    /**
     * Whether the commit of {@code revision} must no longer be delivered, because it may have
     * erased values.
     */
    public boolean isWithheld(long revision) {
      return revision <= erasedTo;
    }

    /** The bytes that the log cursor buffers; see {@link LogCursor#bufferBytes}. */
    public long bufferBytes() {
      return cursor == null ? 0 : cursor.bufferBytes();
    }

    /** Continues after {@code revision}. */
    public void seek(long revision) {
      if (revision != after) {
        close();
        after = revision;
      }
    }

    /**
     * Returns the commits that follow, or an empty batch if there are no new commits. The batch
     * ends once its commits take {@code maxBytes} of heap, but always includes the first commit.
     * Throws REVISION_PRUNED if the commits were trimmed from the log meanwhile.
     */
    public Batch next(long maxBytes) {
      if (after < erasedTo) {
        close();
        throw StoreErrors.commitTrimmed(new Revision(after), new Revision(erasedTo + 1));
      }
      long newest = newest();
      if (newest <= after) {
        return new Batch(List.of(), after);
      }
      BatchBuilder part = new BatchBuilder(newest, maxBytes);
      // In this order: a commit leaves the memtables only after it is in the log.
      memTables.forEachAfter(after, logged -> part.follows(logged, after) && part.add(logged));
      if (!part.isBegun) {
        try {
          readLog(part);
        } catch (StoreException e) {
          throw snapshots.damage().note(e);
        }
      } else {
        close();
        after = part.isFull ? part.commits.getLast().revision() : newest;
      }
      return new Batch(part.commits, after);
    }

    private void readLog(BatchBuilder part) {
      if (cursor == null) {
        cursor = log.readAfter(after);
      }
      while (!part.isFull) {
        LogRecord next = cursor.next();
        if (next == null) {
          return;
        }
        if (next.revision() > part.newest) {
          close(); // it has gone one record too far
          after = part.newest;
          return;
        }
        after = next.revision();
        part.add(next);
      }
    }

    @Override
    public void close() {
      if (cursor != null) {
        cursor.close();
        cursor = null;
      }
    }
  }

  /** Collects commits up to a revision and a number of bytes. */
  private static final class BatchBuilder {
    private final List<Commit> commits = new ArrayList<>();
    private final long newest;
    private long bytesLeft;
    private boolean isBegun;
    private boolean isFull;

    BatchBuilder(long newest, long maxBytes) {
      this.newest = newest;
      this.bytesLeft = maxBytes;
    }

    /** Whether no record is missing between what was read and {@code logged}. */
    boolean follows(LogRecord logged, long after) {
      return isBegun || logged.previous() <= after;
    }

    /** Adds a record if it is a commit. Returns whether more may be added. */
    boolean add(LogRecord logged) {
      if (logged.revision() > newest) {
        return false;
      }
      isBegun = true;
      if (!(logged instanceof Commit commit)) {
        return true;
      }
      commits.add(commit);
      bytesLeft -= commit.heapBytes();
      isFull = bytesLeft <= 0;
      return !isFull;
    }
  }
}
