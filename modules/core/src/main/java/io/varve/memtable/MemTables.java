package io.varve.memtable;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.model.Invariant;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The memtables of a store: every version that is not flushed, and, for conflict checks, the
 * versions that were flushed recently.
 */
public final class MemTables {
  /*
   * A memtable goes through three states. Active: it takes commits. Immutable: it is frozen, and a flush writes it
   * out; readers still need it. Flushed: it is in SST files, but a transaction that began before its
   * last commit is still open, so conflict checks need it. A memtable that is dropped altogether
   * raises the conflict horizon: a transaction below the horizon cannot be checked any more and is told
   * to run again. That also covers a transaction that took its snapshot just before the drop and
   * registered just after it.
   */
  /**
   * From this number of unflushed memtables on, a short run is unpacked into the active memtable,
   * because a read may have to search each memtable.
   */
  private static final int MANY_MEMTABLES = 24;

  /**
   * A run of this many writes is never unpacked, because that would hold the commit lock too long.
   */
  private static final int LONG_RUN_WRITES = 8_192;

  private static final int LONG_RUN_BYTES = 2 << 20;

  private final ReentrantLock commitLock;

  /**
   * How often, and up to which revision, the active memtable was frozen. Guarded by the commit
   * lock.
   */
  private long freezes;

  private long frozenUpTo;

  /** Replaced under the commit lock; read without it. */
  private volatile MemTableView view = new MemTableView(List.of(new MemTable()), List.of());

  /**
   * Transactions with a snapshot below this revision cannot be checked for conflicts. The revision
   * only rises, and is written under the commit lock.
   */
  private volatile long conflictHorizon;

  /** Flushed memtables are dropped, oldest first, above this many estimated heap bytes. */
  private final long maxFlushedBytes;

  public MemTables(ReentrantLock commitLock, long maxRetiredBytes) {
    this.commitLock = commitLock;
    this.maxFlushedBytes = maxRetiredBytes;
  }

  public MemTableView view() {
    return view;
  }

  public long conflictHorizon() {
    return conflictHorizon;
  }

  /** Adds a record. Must be called under the commit lock. */
  public void apply(LogRecord logged) {
    Invariant.check(
        commitLock.isHeldByCurrentThread(), "applying a commit requires the commit lock");
    if (logged instanceof Commit commit
        && commit.writes() instanceof SortedWrites run
        && (isLong(run) || view.unflushed().size() < MANY_MEMTABLES)) {
      Invariant.check(
          commit.revision() > lastCommit(),
          "revisions must increase within a memtable",
          lastCommit(),
          commit.revision());
      view = view.insert(MemTable.of(commit, run));
    } else {
      view.active().apply(logged);
    }
  }

  /** Whether these writes are a run that is sure to get a memtable of its own. */
  public static boolean isLong(List<Write> writes) {
    return writes instanceof SortedWrites run
        && (run.size() >= LONG_RUN_WRITES || run.bytes() >= LONG_RUN_BYTES);
  }

  /**
   * Lets the runs that pass a test leave the heap, if the log has them. Returns whether the others
   * need no flush now. The next flush is asked for when the memtables reach a threshold again.
   */
  public boolean evict(Predicate<MemTable> test, MemTableLimits limits) {
    commitLock.lock();
    try {
      freezes++;
      view =
          new MemTableView(
              view.unflushed().stream().map(each -> each.evictedIf(test)).toList(), view.flushed());
      // Runs that came meanwhile leave with the next call, which the next commit asks for.
      return view.unflushed().stream().filter(test).mapToLong(MemTable::bytes).sum()
              < limits.flushBytes() / 2
          && view.bytes() < limits.maxRunBytes()
          && view.countRecords(0, Long.MAX_VALUE) < limits.flushCommits();
    } finally {
      commitLock.unlock();
    }
  }

  /** How often the active memtable was frozen. Guarded by the commit lock. */
  public long freezes() {
    return freezes;
  }

  /** Whether the records since the last freeze have reached a flush threshold. */
  public boolean needsFlush(MemTableLimits limits) {
    long bytes = 0;
    long commits = 0;
    for (MemTable memTable : view.unflushed()) {
      if (memTable.endsAtOrBelow(frozenUpTo)) {
        break;
      }
      bytes += memTable.bytes();
      commits += memTable.records().size();
    }
    return bytes >= limits.flushBytes() || commits >= limits.flushCommits();
  }

  /** Sets the conflict horizon of a store that was just opened: no older transaction exists. */
  public void startAt(long revision) {
    conflictHorizon = revision;
  }

  /** Freezes the active memtable, unless it is empty, and returns the oldest immutable memtable. */
  public @Nullable MemTable freeze() {
    commitLock.lock();
    try {
      freezes++;
      frozenUpTo = lastCommit();
      if (!view.active().isEmpty()) {
        view = view.freeze();
      }
      return view.oldestImmutable();
    } finally {
      commitLock.unlock();
    }
  }

  /**
   * Removes a flushed memtable from the view of readers. {@code oldestSnapshot} is the oldest
   * snapshot that is still open.
   */
  public void drop(MemTable flushed, long oldestSnapshot) {
    commitLock.lock();
    try {
      Invariant.check(view.oldestImmutable() == flushed, "memtables must be flushed oldest first");
      List<MemTable> candidates = new ArrayList<>(view.flushed().size() + 1);
      candidates.add(flushed);
      candidates.addAll(view.flushed());
      List<MemTable> others = view.unflushed().subList(0, view.unflushed().size() - 1);
      view = new MemTableView(List.copyOf(others), stillNeeded(candidates, oldestSnapshot));
    } finally {
      commitLock.unlock();
    }
  }

  /** Drops flushed memtables that no open transaction needs. Called periodically. */
  public void trim(long oldestSnapshot) {
    commitLock.lock();
    try {
      if (!view.flushed().isEmpty()) {
        view = new MemTableView(view.unflushed(), stillNeeded(view.flushed(), oldestSnapshot));
      }
    } finally {
      commitLock.unlock();
    }
  }

  private List<MemTable> stillNeeded(List<MemTable> newestFirst, long oldestSnapshot) {
    List<MemTable> needed = new ArrayList<>(newestFirst.size());
    long bytes = 0;
    for (MemTable memTable : newestFirst) {
      bytes += memTable.bytes();
      if (memTable.lastRevision() <= oldestSnapshot
          || bytes > maxFlushedBytes
          || memTable.isInLog()) {
        conflictHorizon = Math.max(conflictHorizon, memTable.lastRevision());
        break;
      }
      needed.add(memTable);
    }
    return List.copyOf(needed);
  }

  /** The revision of the newest write to {@code key} above {@code snapshot}, or 0. */
  public long newestAbove(Key key, long snapshot) {
    List<MemTable> newestFirst = view.all();
    for (int i = 0; i < newestFirst.size(); i++) {
      MemTable memTable = newestFirst.get(i);
      if (memTable.endsAtOrBelow(snapshot)) {
        return 0;
      }
      VersionNode node = memTable.newest(key);
      long deleted = memTable.deletedRanges().last(key, Long.MAX_VALUE);
      long newest = node == null ? deleted : Math.max(node.revision(), deleted);
      if (newest != 0) {
        return newest > snapshot ? newest : 0;
      }
    }
    return 0;
  }

  /** The newest write above {@code snapshot} to a key of {@code range}, or null. */
  public @Nullable WriteInRange newestIn(KeyRange range, long snapshot) {
    return view.newestIn(range, snapshot, false);
  }

  /** The newest commit that {@link #mayHavePut} is sure to check, or 0. */
  public long lastCommit() {
    for (MemTable memTable : view.unflushed()) {
      int size = memTable.records().size();
      if (size > 0) {
        return memTable.records().get(size - 1).revision();
      }
    }
    return 0;
  }

  /**
   * Whether a key of {@code range} was put above {@code snapshot}, including commits that are not
   * visible yet. Also returns true if the memtables no longer reach back to {@code snapshot}.
   */
  public boolean mayHavePut(KeyRange range, long snapshot) {
    MemTableView now = view; // before the horizon, which rises first
    return snapshot < conflictHorizon || now.newestIn(range, snapshot, true) != null;
  }

  /** The commit of exactly {@code revision} if it is not flushed or was flushed lately, or null. */
  public @Nullable Commit commit(long revision) {
    return find(revision) instanceof Commit commit ? commit : null;
  }

  /** The record of exactly {@code revision} if it is not flushed or was flushed lately, or null. */
  public @Nullable LogRecord find(long revision) {
    for (MemTable memTable : view.all()) {
      LogRecord found = memTable.find(revision);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /**
   * Passes the records above {@code revision} that are still in the memtables to {@code take},
   * oldest first, until {@code take} returns false. Older records may have been dropped, which the
   * caller can tell from {@link LogRecord#previous} of the first record.
   */
  public void forEachAfter(long revision, Predicate<LogRecord> take) {
    for (MemTable memTable : view.all().reversed()) {
      if (memTable.lastRevision() > revision && !memTable.forEachAfter(revision, take)) {
        return;
      }
    }
  }
}
