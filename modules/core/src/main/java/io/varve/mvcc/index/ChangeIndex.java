package io.varve.mvcc.index;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.mvcc.index.IndexState.Generation;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.MeteredIterator;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageRow;
import io.varve.storage.StorageService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the index that has an entry for each flushed version, grouped by revision (see
 * docs/internals/storage.md). Prune, diffs and the log of a range read it with an {@link
 * IndexReader}. Used by one maintenance thread at a time.
 */
public final class ChangeIndex {

  private static final int ROWS_PER_STEP = 200;

  /** An erasure may look up each entry of a chunk. */
  private static final int ERASED_CHUNKS_PER_STEP = 20;

  private final StorageService storage;
  private final AtomicLong deletedBytes = new AtomicLong();

  public ChangeIndex(StorageService storage) {
    this.storage = storage;
  }

  /** Removes what a failed flush has left above the flushed revision. No flush may be under way. */
  public void align(long flushed) {
    IndexState stored = IndexState.read(storage);
    if (stored.upTo() != flushed) {
      storage.write(stored.endingAt(flushed).addTo(new StorageBatch()));
    }
    var _ =
        delete(
            new Run(Generation.FLUSHES, flushed).end(),
            Run.startOf(Generation.FLUSHES + 1),
            () -> true);
  }

  /**
   * Returns a writer for the run of a flush up to {@code revision}. Several writers may share the
   * keys of a flush, if their ranges do not overlap.
   *
   * @param rows receives the key and the value of each row for {@code meta}
   */
  public RunWriter newWriter(long revision, BiConsumer<byte[], byte[]> rows) {
    return new RunWriter(new Run(Generation.FLUSHES, revision), rows);
  }

  /** Adds a row that a writer has made. Returns {@code rows}. */
  public static StorageBatch putChunk(StorageBatch rows, byte[] key, byte[] value) {
    return Run.setChunk(rows, key, value);
  }

  /**
   * Completes the run of a flush. {@code rows} must be written after its other rows, and before its
   * versions.
   */
  public void completeRun(StorageBatch rows, long revision, long entries) {
    IndexState.read(storage).afterFlush(revision, entries).addTo(rows);
  }

  /** Counts removed versions. Their entries stay until the next {@link IndexRebuild}. */
  public void countRemoved(long versions) {
    if (versions > 0) {
      storage.write(IndexState.read(storage).afterRemoval(versions).addTo(new StorageBatch()));
    }
  }

  /** Returns the bytes of the rows that were deleted since the start. Thread-safe. */
  public long deletedBytes() {
    return deletedBytes.get();
  }

  /**
   * Deletes replaced runs, and those of an unfinished rebuild. Returns false if it may not
   * continue.
   */
  boolean deleteUnusedRuns(BooleanSupplier mayContinue) {
    Generation used = IndexState.read(storage).rebuilt();
    return delete(Run.startOf(0), new Run(Generation.FLUSHES, used.upTo()).end(), mayContinue)
        && delete(Run.startOf(Generation.FLUSHES + 1), Run.startOf(used.number()), mayContinue)
        && delete(Run.startOf(used.number() + 1), Run.startOf(Long.MAX_VALUE), mayContinue);
  }

  private boolean delete(byte[] from, byte[] to, BooleanSupplier mayContinue) {
    byte[] next = Arrays.compareUnsigned(from, to) < 0 ? deleteStep(from, to) : null;
    while (next != null && mayContinue.getAsBoolean()) {
      next = deleteStep(next, to);
    }
    return next == null;
  }

  /** Returns the row at which the next step begins, or null. */
  private byte @Nullable [] deleteStep(byte[] from, byte[] to) {
    try (var rows = new MeteredIterator(Run.chunks(storage, from, to))) {
      var deletes = new StorageBatch();
      for (rows.seekToFirst();
          rows.valid() && deletes.mutations().size() < ROWS_PER_STEP;
          rows.next()) {
        Run.setChunk(deletes, rows.key(), null);
      }
      deletes.writeTo(storage);
      deletedBytes.addAndGet(rows.visitedBytes());
      return rows.valid() ? rows.key() : null;
    }
  }

  /**
   * Removes the entries of a range whose versions are gone, from the runs of all generations, so
   * that no row names an erased key.
   *
   * @param yieldPoint is called between steps, and may let a flush run
   */
  public void erase(KeyRange range, Runnable yieldPoint) {
    for (byte[] from = Run.startOf(0); from != null; yieldPoint.run()) {
      from = eraseStep(from, range);
    }
  }

  /** Returns the row at which the next step begins, or null. */
  private byte @Nullable [] eraseStep(byte[] from, KeyRange range) {
    try (StorageIterator rows = Run.chunks(storage, Run.startOf(0), Run.startOf(Long.MAX_VALUE))) {
      var changes = new StorageBatch();
      rows.seek(from);
      for (int i = 0; i < ERASED_CHUNKS_PER_STEP && rows.valid(); i++) {
        Run run = Run.of(rows.key());
        byte[] first = run.rowKey(VersionedKeyCodec.lowerBound(range));
        if (Arrays.compareUnsigned(rows.key(), first) < 0) {
          rows.seek(first);
        } else if (rewrite(new StorageRow(rows.key(), rows.value()), range, changes)) {
          rows.next();
        } else {
          rows.seek(run.end());
        }
      }
      changes.writeTo(storage);
      return rows.valid() ? rows.key() : null;
    }
  }

  /**
   * Replaces a chunk if it has entries to erase. Returns whether the range may continue after it.
   */
  private boolean rewrite(StorageRow chunk, KeyRange range, StorageBatch changes) {
    Run run = Run.of(chunk.key());
    List<StorageRow> kept = new ArrayList<>();
    var writer = new RunWriter(run, (key, value) -> kept.add(new StorageRow(key, value)));
    var entry = new IndexEntry(run, chunk.value());
    int entries = 0;
    // An iterator would walk over the removed rows of the whole range again for each chunk.
    for (; entry.next(); entries++) {
      Key key = entry.key();
      if (!range.contains(key) || VersionTables.contains(storage, key, entry.revision())) {
        writer.add(key, entry.revision(), entry.isDelete());
      }
    }
    writer.finish();
    if (writer.entries() < entries) {
      Run.setChunk(changes, chunk.key(), null);
      kept.forEach(row -> Run.setChunk(changes, row.key(), row.value()));
    }
    return !entry.isAfter(range);
  }
}
