package io.varve.mvcc.index;

import io.varve.log.LogRecord;
import io.varve.log.codec.FieldWriter;
import io.varve.memtable.ImmutableMemTables;
import io.varve.mvcc.table.MetaRow;
import io.varve.mvcc.table.Sweep;
import io.varve.mvcc.table.Table;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageRow;
import io.varve.storage.StorageService;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * How many keys each flushed commit changed, including the keys of the ranges that it deleted. The
 * number stays when some of these versions are removed, and so tells whether a commit is complete.
 * Thread-safe; one thread at a time may flush or sweep.
 *
 * <pre>
 * key-count/ last revision, 8 bytes | revision before the first | list: revisions since that one, keys |
 *                                   | optional list: the revisions of the first list that have jobs |
 * </pre>
 *
 * <p>The value has fields of {@link FieldWriter}. A commit of one key is left out of the list,
 * unless it also added or acknowledged jobs.
 */
public record KeyCountTable(StorageService storage) implements Table {

  private static final MetaRow COUNTS = new MetaRow("key-count/");

  private static final int COMMITS_PER_ROW = 1_000;

  private record Count(long revision, long keys, boolean hasJobs) {}

  /** The commits above {@code after} and up to {@code upTo}. */
  private record Row(long after, long upTo, List<Count> counts) {

    static Row decode(byte[] key, byte[] value) {
      long upTo = COUNTS.numberIn(key);
      return COUNTS.decode(
          value,
          in -> {
            long after = in.number();
            List<Count> counts = in.list(() -> new Count(after + in.number(), in.number(), false));
            Set<Long> withJobs =
                in.hasMore() ? Set.copyOf(in.list(() -> after + in.number())) : Set.of();
            counts.replaceAll(
                count -> new Count(count.revision, count.keys, withJobs.contains(count.revision)));
            return new Row(after, upTo, counts);
          });
    }

    /** A flush may have repeated commits of an earlier attempt that failed, but took effect. */
    void addUpTo(long flushed, StorageBatch rows) {
      if (after < flushed) {
        new Row(after, flushed, counts.stream().filter(count -> count.revision <= flushed).toList())
            .addTo(rows);
      }
    }

    void addTo(StorageBatch rows) {
      FieldWriter out = new FieldWriter().number(after);
      out.list(counts, count -> out.number(count.revision - after).number(count.keys));
      out.list(
          counts.stream().filter(Count::hasJobs).toList(),
          count -> out.number(count.revision - after));
      COUNTS.put(rows, COUNTS.key(upTo), out.toBytes());
    }
  }

  /**
   * Adds the numbers of a flush to {@code rows}, in place of those that a failed flush has left.
   */
  public void addFlushed(
      StorageBatch rows, ImmutableMemTables immutable, ToLongFunction<LogRecord> keysOf) {
    long after = immutable.oldestFirst().getFirst().records().get(0).previous();
    try (StorageIterator left = COUNTS.iterate(storage)) {
      for (left.seek(COUNTS.key(after + 1)); left.valid(); left.next()) {
        COUNTS.delete(rows, left.key());
        Row.decode(left.key(), left.value()).addUpTo(after, rows);
      }
    }
    List<Count> counts = new ArrayList<>();
    immutable.forEachRecord(
        logged -> {
          long keys = keysOf.applyAsLong(logged);
          boolean hasJobs = !logged.coordinationRows().isEmpty();
          if (keys > 1 || (keys == 1 && hasJobs)) {
            counts.add(new Count(logged.revision(), keys, hasJobs));
          }
        });
    int from = 0;
    for (; counts.size() - from > COMMITS_PER_ROW; from += COMMITS_PER_ROW) {
      List<Count> full = counts.subList(from, from + COMMITS_PER_ROW);
      new Row(after, full.getLast().revision, full).addTo(rows);
      after = full.getLast().revision;
    }
    new Row(after, immutable.lastRevision(), counts.subList(from, counts.size())).addTo(rows);
  }

  /**
   * Returns the number for a flushed commit that has a stored version, or null if its flush stored
   * no number.
   */
  public @Nullable Long find(long revision) {
    Count count = countOf(revision);
    return count == null ? null : count.keys;
  }

  /** Whether a flushed commit that has a stored version also added or acknowledged jobs. */
  public boolean hasJobs(long revision) {
    Count count = countOf(revision);
    return count != null && count.hasJobs;
  }

  private @Nullable Count countOf(long revision) {
    StorageRow found = COUNTS.ceiling(storage, revision);
    Row row = found == null ? null : Row.decode(found.key(), found.value());
    return row == null || revision <= row.after
        ? null
        : row.counts.stream()
            .filter(count -> count.revision == revision)
            .findAny()
            .orElse(new Count(revision, 1, false));
  }

  /** A position is a revision. */
  @Override
  public long sweep(Sweep sweep, long position) {
    Sweep.Revisions kept = sweep.withVersions();
    try (StorageIterator found = COUNTS.iterate(storage)) {
      var changes = new StorageBatch();
      long next = Math.max(position, sweep.from());
      found.seek(COUNTS.key(next));
      for (int read = 0;
          read < sweep.maxRows() && next < sweep.below() && found.valid();
          read++, found.next()) {
        Row row = Row.decode(found.key(), found.value());
        if (!kept.hasAny(row.after, row.upTo)) {
          COUNTS.delete(changes, found.key());
        } else if (row.counts.removeIf(count -> !kept.hasAny(count.revision - 1, count.revision))) {
          row.addTo(changes);
        }
        next = row.upTo + 1;
      }
      changes.writeTo(storage);
      return found.valid() && next < sweep.below() ? next : 0;
    }
  }
}
