package io.varve.mvcc.gc;

import io.varve.log.Commit;
import io.varve.log.CommitLog;
import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.model.ErrorCode;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.StoreException;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys that may have versions to remove, step by step. Used by one maintenance thread.
 */
final class VersionPruner {
  /*
   * Candidates come from the log: only a commit can supersede a version, so the keys of the records
   * since the last run are all there are, and the cost follows the writes and not the size of the
   * store. A record counts once it is flushed and older than keep-age. Evaluating looks at the whole
   * history of its keys, so that a version which keep-versions protected until now is found by the
   * record that pushed it out.
   *
   * The keys of many records make a batch. A key that they write often is then evaluated once, the
   * keys of a step lie close together, and all removals share a file. A run that is out of time
   * leaves the rest of its batch to the next.
   *
   * If a snapshot still needs a version, its key is kept in memory and evaluated again in each later
   * run; the position that is stored, and above which the log is not trimmed, stays below the
   * record that brought it. So a restart finds it again.
   *
   * A rule that became stricter finds what the old one left only by looking at everything: a full
   * scan in key order, a bounded number of keys a step, whose position is stored. Such a scan also
   * takes the place of records that cannot be read.
   */
  private static final int KEYS_PER_STEP = PruneStep.KEYS_PER_STEP;
  private static final int RECORDS_PER_BATCH = 400_000;

  /** No flush can run while the records of a batch are read. */
  private static final long LOG_BYTES_PER_BATCH = 128 << 20;

  private static final int MAX_DEFERRED = 100_000;

  private final StorageService storage;
  private final CommitLog log;
  private final PruneStep step;

  /** Keys to be evaluated again, each with the revision of the first record that named it. */
  private final Map<Key, Long> deferred = new LinkedHashMap<>();

  /** The revision up to which every record was looked at. */
  private long scannedTo;

  /** The commit whose deleted ranges are being scanned, or 0, and the ranges that are left. */
  private long rangesOf;

  private final Deque<KeyRange> rangesLeft = new ArrayDeque<>();

  /** The batch that an earlier run has not finished, or null. */
  private @Nullable Batch unfinished;

  VersionPruner(StorageService storage, CommitLog log, PruneStep step) {
    this.storage = storage;
    this.log = log;
    this.step = step;
    this.scannedTo =
        VersionedKeyCodec.revisionOf(storage.get(ColumnFamily.VERSIONS, VersionedKeyCodec.PRUNED));
  }

  /** Counts over the steps of a run. */
  static final class Counts {
    long keys;
    long versions;
    long bytes;

    private void add(PruneStep.Result result) {
      keys += result.keys();
      versions += result.versions();
      bytes += result.bytes();
    }
  }

  /** The keys of the records that follow {@link #scannedTo}. */
  private static final class Batch {
    /** Heap that a candidate takes beside the bytes of its key. */
    private static final int OVERHEAD_BYTES = 112;

    /** Each key with the revision of the first record that names it. */
    final Map<Key, Long> candidates = new HashMap<>();

    /** No record above this was looked at. A lower cutoff would overlook what some superseded. */
    final long limit;

    /** The keys that are still to be evaluated. */
    Collection<Key> rest = candidates.keySet();

    /** The last record all of whose keys are here, or were in an earlier batch. */
    long reached;

    long heapBytes;

    Batch(long limit) {
      this.limit = limit;
    }

    void add(Key key, long revision) {
      if (candidates.putIfAbsent(key, revision) == null) {
        heapBytes += key.length() + OVERHEAD_BYTES;
      }
    }
  }

  /** Every record up to this revision is done with, deferred keys included. */
  long position() {
    long position = scannedTo;
    for (long record : deferred.values()) {
      position = Math.min(position, record - 1);
    }
    return position;
  }

  /** Every record up to this revision was looked at, by the rule of its time. */
  long scannedTo() {
    return scannedTo;
  }

  /** Notes that a scan has evaluated the key of every record up to {@code revision}. */
  void scanned(long revision) {
    if (revision > scannedTo) {
      scannedTo = revision;
      discardBatch();
    }
  }

  private void discardBatch() {
    unfinished = null;
    rangesOf = 0; // the next batch begins these ranges again
  }

  /**
   * Leaves the keys of every record up to {@code revision} to a full scan that is still to begin.
   */
  void leaveToScan(long revision) {
    deferred.clear();
    scanned(revision);
  }

  void retryDeferred(PruneRun run, Counts counts) {
    List<Key> keys = new ArrayList<>(deferred.keySet());
    for (int from = 0; from < keys.size() && run.yieldAndCheckTime(); from += KEYS_PER_STEP) {
      List<Key> part = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_STEP));
      PruneStep.Result result = step.run(part, run.rule(position()));
      counts.add(result);
      for (Key key : part) {
        if (!result.deferred().contains(key)) {
          deferred.remove(key);
        }
      }
    }
  }

  /**
   * Continues through the log. Returns true if nothing is left that this run may look at.
   *
   * @param scheduleScan called with a revision up to which the log cannot be read in full
   */
  boolean pruneByLog(PruneRun run, Counts counts, LongConsumer scheduleScan) {
    long limit = Math.min(run.cutoff(), run.flushed());
    if (unfinished != null && unfinished.limit > limit) {
      discardBatch();
    }
    while (scannedTo < limit) {
      if (!run.yieldAndCheckTime() || deferred.size() >= MAX_DEFERRED) {
        return false;
      }
      Batch batch = unfinished == null ? collect(limit, scheduleScan) : unfinished;
      unfinished = batch;
      PruneStep.Result result = step.run(batch.rest, run.rule(position()), run::yieldAndCheckTime);
      counts.add(result);
      result.deferred().forEach(key -> deferred.putIfAbsent(key, batch.candidates.get(key)));
      batch.rest = result.rest();
      if (batch.rest.isEmpty()) {
        scannedTo = batch.reached;
        unfinished = null;
      }
    }
    return true;
  }

  private Batch collect(long limit, LongConsumer scheduleScan) {
    Batch batch = new Batch(limit);
    try {
      batch.reached = collect(batch, () -> scheduleScan.accept(limit));
      return batch;
    } catch (RuntimeException | Error e) {
      discardBatch();
      throw e;
    }
  }

  /** Adds the keys of the next records. Returns the last revision that is done with. */
  private long collect(Batch batch, Runnable skipRest) {
    // A scan of all keys finds what was trimmed before it was looked at.
    long reached = Math.max(scannedTo, log.bounds().base());
    int records = 0;
    long logBytes = 0;
    try (LogCursor cursor = log.readAfter(reached)) {
      for (LogRecord next = read(cursor, skipRest); next != null; next = read(cursor, skipRest)) {
        if (next.revision() > batch.limit) {
          return batch.limit;
        }
        if (next instanceof Commit commit) {
          if (!collectDeleted(commit, batch)) {
            return reached; // the next batch continues with this one
          }
          for (Write write : commit.writes()) {
            batch.add(write.key(), commit.revision());
            logBytes += write.bytes();
          }
        }
        reached = next.revision();
        if (isFull(batch) || ++records == RECORDS_PER_BATCH || logBytes >= LOG_BYTES_PER_BATCH) {
          return reached;
        }
      }
    }
    return batch.limit;
  }

  private boolean isFull(Batch batch) {
    return batch.candidates.size() >= KEYS_PER_STEP && batch.heapBytes >= step.maxHeapBytes();
  }

  /** Returns the next record. If that cannot be read, runs {@code otherwise} and returns null. */
  private static @Nullable LogRecord read(LogCursor cursor, Runnable otherwise) {
    try {
      return cursor.next();
    } catch (StoreException e) {
      if (e.code() == ErrorCode.STORE_UNAVAILABLE || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      otherwise.run();
      return null;
    }
  }

  /** Adds the next keys of the ranges that a commit has deleted. Returns whether none are left. */
  private boolean collectDeleted(Commit commit, Batch batch) {
    if (rangesOf != commit.revision()) {
      rangesOf = commit.revision();
      rangesLeft.clear();
      rangesLeft.addAll(commit.deletedRanges());
    }
    while (!rangesLeft.isEmpty() && batch.candidates.size() < KEYS_PER_STEP) {
      KeyRange range = rangesLeft.removeFirst();
      KeyPage page =
          collectKeys(VersionedKeyCodec.lowerBound(range), VersionedKeyCodec.upperBound(range));
      page.keys().forEach(key -> batch.add(key, commit.revision()));
      if (page.next() != null) {
        rangesLeft.addFirst(new KeyRange(VersionedKeyCodec.key(page.next()), range.end()));
      }
    }
    boolean areDone = rangesLeft.isEmpty();
    rangesOf = areDone ? 0 : rangesOf;
    return areDone;
  }

  /** Why a call of {@link #pruneByScan} has returned. */
  enum ScanEnd {
    DONE,
    /** It has seen every key, and left versions that snapshots need for another pass. */
    HELD_BACK,
    OUT_OF_TIME
  }

  /** Continues a full scan, and passes {@code store} the place to continue from after each step. */
  ScanEnd pruneByScan(
      StoreMeta.FullPrune progress,
      PruneRun run,
      Counts counts,
      Consumer<StoreMeta.FullPrune> store) {
    StoreMeta.FullPrune at = progress;
    while (run.yieldAndCheckTime()) {
      KeyPage page = collectKeys(at.next(), null);
      PruneStep.Result result = step.run(page.keys(), run.rule(position()));
      counts.add(result);
      boolean anyDeferred = at.anyDeferred() || !result.deferred().isEmpty();
      if (page.next() == null) {
        if (!anyDeferred) {
          return ScanEnd.DONE;
        }
        store.accept(StoreMeta.FullPrune.start(at.retention()));
        return ScanEnd.HELD_BACK;
      }
      at = new StoreMeta.FullPrune(at.retention(), anyDeferred, page.next());
      store.accept(at);
    }
    return ScanEnd.OUT_OF_TIME;
  }

  @SuppressWarnings("ArrayRecordComponent") // a position, never compared
  private record KeyPage(Set<Key> keys, byte @Nullable [] next) {}

  /** The next keys with rows from {@code from} on, and below {@code to} unless that is null. */
  private KeyPage collectKeys(byte[] from, byte @Nullable [] to) {
    Set<Key> keys = new LinkedHashSet<>();
    try (StorageIterator rows = storage.iterate(ColumnFamily.VERSIONS)) {
      rows.seek(from);
      while (rows.valid() && (to == null || Arrays.compareUnsigned(rows.key(), to) < 0)) {
        if (keys.size() == KEYS_PER_STEP) {
          return new KeyPage(keys, rows.key());
        }
        Key key = VersionedKeyCodec.key(rows.key());
        keys.add(key);
        byte[] above = VersionedKeyCodec.upperBound(key);
        rows.next();
        if (rows.valid() && Arrays.compareUnsigned(rows.key(), above) < 0) {
          rows.seek(above);
        }
      }
    }
    return new KeyPage(keys, null);
  }
}
