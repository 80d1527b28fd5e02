package io.varve.memtable;

import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.IdempotencyRecord;
import io.varve.model.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a commit that has no place in the order yet. A large number of writes gets a
 * memtable of its own. That memtable is filled in advance, and only handed over under the commit
 * lock, so that a bulk load does not delay other commits.
 *
 * @param changes the changes, in which keys may lack their revision
 * @param idempotencyRecords the idempotency records that are stored with them
 * @param memTable the memtable of a large commit, or null
 * @param coordinationRows the rows of locks and queues that change with them
 */
public record PreparedWrites(
    WriteSet changes,
    List<IdempotencyRecord> idempotencyRecords,
    @Nullable MemTable memTable,
    List<Write> coordinationRows) {
  /**
   * Prepares the changes of a commit. A commit with at least {@code large} writes gets its own
   * memtable, unless the commit deletes ranges or appends keys.
   */
  public static PreparedWrites of(WriteSet changes, List<IdempotencyRecord> records, int large) {
    boolean isLarge =
        changes.writes().size() >= large
            && changes.appended().isEmpty()
            && changes.deletedRanges().isEmpty();
    return new PreparedWrites(
        changes,
        List.copyOf(records),
        isLarge ? MemTable.prepare(changes.writes()) : null,
        List.of());
  }

  /** Returns these changes together with rows of locks and queues. */
  public PreparedWrites with(List<Write> rows) {
    return new PreparedWrites(changes, idempotencyRecords, memTable, rows);
  }

  public List<Write> writes() {
    return changes.writes();
  }

  public List<KeyRange> deletedRanges() {
    return changes.deletedRanges();
  }
}
