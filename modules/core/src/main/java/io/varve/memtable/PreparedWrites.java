package io.varve.memtable;

import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.log.codec.PackedWrites;
import io.varve.log.packed.WriteMap;
import io.varve.model.IdempotencyRecord;
import io.varve.model.KeyRange;
import java.util.List;
import java.util.stream.Stream;

/**
 * The changes of a commit that has no place in the order yet. Many writes are sorted and packed by
 * now, so that the commit lock is held equally briefly for a commit of any size.
 *
 * @param changes the changes, in which keys may lack their revision
 * @param idempotencyRecords the idempotency records that are stored with them
 * @param coordinationRows the rows of locks and queues that change with them
 */
public record PreparedWrites(
    WriteSet changes, List<IdempotencyRecord> idempotencyRecords, List<Write> coordinationRows) {
  /**
   * Prepares the changes of a commit, and packs them if there are at least {@code large} writes.
   */
  public static PreparedWrites of(WriteSet changes, List<IdempotencyRecord> records, int large) {
    List<Write> writes = changes.writes();
    boolean packs =
        writes.size() >= large && changes.pending().isEmpty() && !(writes instanceof SortedWrites);
    return new PreparedWrites(
        packs ? WriteSet.of(changes.deletedRanges(), WriteMap.pack(writes), List.of()) : changes,
        List.copyOf(records),
        List.of());
  }

  /** Returns these changes together with rows of locks and queues. */
  public PreparedWrites with(List<Write> rows) {
    return new PreparedWrites(changes, idempotencyRecords, rows);
  }

  /** Returns these changes with {@code last} in place of the pending writes. */
  public PreparedWrites completedBy(List<Write> last) {
    List<Write> named = changes.named();
    List<Write> all =
        named instanceof PackedWrites run
            ? run.plus(last)
            : Stream.concat(named.stream(), last.stream()).toList();
    return new PreparedWrites(
        WriteSet.of(deletedRanges(), all, List.of()), idempotencyRecords, coordinationRows);
  }

  public List<Write> writes() {
    return changes.writes();
  }

  public List<KeyRange> deletedRanges() {
    return changes.deletedRanges();
  }
}
