package io.varve.mvcc.prune;

import io.varve.log.codec.FieldReader;
import io.varve.log.codec.FieldWriter;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.history.RangeMap;
import io.varve.model.history.TemporaryKeys;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.MeteredIterator;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Records how far prune has come in each range of the policy, and how large the history of the
 * range is. Every flush adds a {@link PendingFlush} for each range that it writes to, and prune
 * deletes that row once it has evaluated those writes.
 *
 * <p>Thread-safe. There are two more rows in {@code meta}, with fields of {@link FieldWriter}:
 *
 * <pre>
 * prune-index | 0 | next id | list of {@link RangeProgress} | last revision of the last flush |
 * prune-temporary | list of the ranges of {@link TemporaryKeys} with which it was evaluated |
 * </pre>
 */
public final class PruneProgress {
  /*
   * A flush writes its rows before its versions. If the flush ends in between, the rows are ahead
   * of the flushed revision, and are cut back. If they are behind, another program has flushed or
   * rows were lost. Then every range begins anew, as does a range whose bounds have changed.
   *
   * A stored row may have the last revision in place of the 0, and no last field.
   */

  private static final MetaRow STATE = new MetaRow("prune-index");
  private static final MetaRow TEMPORARY = new MetaRow("prune-temporary");
  private static final int DELETES_PER_WRITE = 10_000;

  private final StorageService storage;

  private record State(long indexedTo, long nextId, List<RangeProgress> ranges) {}

  public PruneProgress(StorageService storage) {
    this.storage = storage;
  }

  /** Makes the rows match these ranges and the flushed revision. No flush may be under way. */
  synchronized List<RangeProgress> align(RangeMap<?> ranges, long flushed) {
    State before = read();
    StorageBatch rows = new StorageBatch();
    List<RangeProgress> aligned = new ArrayList<>();
    long nextId = before.nextId;
    for (RangeMap.Part<?> part : ranges.parts()) {
      RangeProgress progress =
          before.indexedTo < flushed ? null : find(before.ranges, part.range());
      if (progress != null && before.indexedTo > flushed) {
        for (PendingFlush flush : flushes(progress.id, flushed + 1, _ -> true)) {
          flush.delete(rows);
          progress.pendingBytes = Math.max(0, progress.pendingBytes - flush.bytes());
        }
      }
      aligned.add(progress == null ? new RangeProgress(nextId++, part.range(), flushed) : progress);
    }
    if (before.indexedTo != flushed || nextId != before.nextId) {
      write(rows, new State(flushed, nextId, aligned));
    }
    return aligned;
  }

  /**
   * Drops the flushes of the ranges that contain any of these keys, so that those ranges are
   * measured again.
   */
  synchronized void reset(KeyRanges keys) {
    State state = read();
    List<RangeProgress> others =
        state.ranges.stream().filter(one -> !keys.touch(one.range)).toList();
    write(new StorageBatch(), new State(state.indexedTo, state.nextId, others));
  }

  /**
   * Notes the temporary keys in force. If the set of temporary keys has changed, every range is
   * scanned once, because earlier prunes may have left some of these keys behind.
   */
  synchronized void useTemporaryKeys(TemporaryKeys keys) {
    FieldWriter out = new FieldWriter();
    byte[] wanted =
        keys.ranges().isEmpty() ? null : out.list(keys.ranges().ranges(), out::range).toBytes();
    if (Arrays.equals(TEMPORARY.get(storage), wanted)) {
      return;
    }
    if (wanted == null) {
      TEMPORARY.write(storage, null);
    } else {
      State state = read();
      state.ranges.forEach(RangeProgress::evaluateAgain);
      write(TEMPORARY.set(new StorageBatch(), wanted), state);
    }
  }

  /** Writes {@code rows} together with the rows of a flush up to {@code revision}. */
  synchronized void add(StorageBatch rows, List<PendingFlush> flushes, long revision) {
    State state = read();
    for (RangeProgress progress : state.ranges) {
      progress.pendingBytes +=
          flushes.stream()
              .filter(flush -> flush.rangeId() == progress.id)
              .mapToLong(PendingFlush::bytes)
              .sum();
    }
    flushes.forEach(flush -> flush.put(rows));
    write(rows, new State(revision, state.nextId, state.ranges));
  }

  /**
   * Writes {@code rows} together with a change of the progress of a range, unless the range no
   * longer exists.
   */
  synchronized void update(long id, StorageBatch rows, Consumer<RangeProgress> change) {
    State state = read();
    state.ranges.stream().filter(progress -> progress.id == id).forEach(change);
    write(rows, state);
  }

  /** Returns copies of the progress of all ranges. */
  List<RangeProgress> ranges() {
    return read().ranges;
  }

  static @Nullable RangeProgress find(List<RangeProgress> ranges, KeyRange range) {
    return ranges.stream().filter(one -> one.range.equals(range)).findFirst().orElse(null);
  }

  /**
   * The size of the history of a range.
   *
   * @param bytes estimated bytes of its superseded versions
   * @param removedTo the versions that were superseded up to this revision were removed because of
   *     the size limit
   */
  public record Size(long bytes, long removedTo) {}

  /** Returns the size of the history in ranges with these cutoffs by size; 0 until it is known. */
  public RangeMap<Size> sizes(RangeMap<Long> cutoffs) {
    List<RangeProgress> all = ranges();
    return cutoffs.withValues(
        i -> {
          RangeProgress progress = find(all, cutoffs.parts().get(i).range());
          return progress == null ? new Size(0, 0) : size(progress, cutoffs.parts().get(i).value());
        });
  }

  private Size size(RangeProgress progress, long bySize) {
    // The flushes within which the cutoff lies stay, although a part of their history is gone.
    double gone = 0;
    if (bySize > progress.position) {
      for (PendingFlush cut : flushes(progress.id, bySize + 1, flush -> flush.first() <= bySize)) {
        gone += (bySize - cut.first() + 1.0) / (cut.last() - cut.first() + 1) * cut.bytes();
      }
    }
    long bytes = progress.pendingBytes + progress.retainedBytes - (long) gone;
    return new Size(Math.max(0, bytes), Math.max(progress.removedTo, bySize));
  }

  /**
   * Returns the flushes of a range that end at or above {@code from}, oldest first, for as long as
   * they are {@code wanted}.
   */
  List<PendingFlush> flushes(long rangeId, long from, Predicate<PendingFlush> wanted) {
    List<PendingFlush> found = new ArrayList<>();
    try (StorageIterator rows = PendingFlush.iterate(storage)) {
      for (rows.seek(PendingFlush.key(rangeId, from, 0)); rows.valid(); rows.next()) {
        PendingFlush flush = PendingFlush.at(rows);
        if (flush.rangeId() != rangeId || !wanted.test(flush)) {
          break;
        }
        found.add(flush);
      }
    }
    return found;
  }

  /** Deletes some flushes of ranges that no longer exist. Returns whether there may be more. */
  boolean deleteOrphans() {
    StorageBatch orphans = new StorageBatch();
    boolean isFull = false;
    long from = 0;
    LongStream ids = ranges().stream().mapToLong(progress -> progress.id).sorted();
    for (long id : LongStream.concat(ids, LongStream.of(Long.MAX_VALUE)).toArray()) {
      if (from < id && !isFull) {
        isFull = addDeletes(orphans, from, id);
      }
      from = id + 1;
    }
    orphans.writeTo(storage);
    return isFull;
  }

  /** Adds deletes for the flushes of ids in [from, to). Returns whether that has filled a step. */
  private boolean addDeletes(StorageBatch orphans, long from, long to) {
    try (var rows = new MeteredIterator(PendingFlush.iterate(storage))) {
      for (rows.seek(PendingFlush.key(from, 0, 0)); rows.valid(); rows.next()) {
        PendingFlush flush = PendingFlush.at(rows);
        if (flush.rangeId() >= to) {
          break;
        }
        flush.delete(orphans);
        if (orphans.mutations().size() >= DELETES_PER_WRITE || rows.isStepFull()) {
          return true;
        }
      }
      return false;
    }
  }

  private State read() {
    return STATE.read(storage, new State(0, 0, List.of()), PruneProgress::readState);
  }

  private static State readState(FieldReader in) {
    var older = new State(in.number(), in.number(), in.list(() -> RangeProgress.read(in)));
    return in.hasMore() ? new State(in.number(), older.nextId, older.ranges) : older;
  }

  private void write(StorageBatch rows, State state) {
    FieldWriter out = new FieldWriter().number(0).number(state.nextId);
    out.list(state.ranges, progress -> progress.write(out)).number(state.indexedTo);
    storage.write(STATE.set(rows, out.toBytes()));
  }
}
