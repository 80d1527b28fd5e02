package io.varve.mvcc.recovery;

import io.varve.log.LogRecord;
import io.varve.memtable.MemTable;
import io.varve.model.StoreId;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;

/**
 * The state that a failed store passes on to the store that is opened in its place in the same
 * process. The state includes the revisions that the failed store had promised to clients and, with
 * the log turned off, the commits that are only in its heap.
 *
 * @param storeId the id of the store that failed
 * @param durable the revision that the next store must find on disk, or else durable commits were
 *     lost
 * @param lastAssigned the highest revision that was assigned
 * @param visible the newest visible commit
 * @param unflushedOldestFirst the commits in the heap that the next store takes over; empty if the
 *     log has these commits
 */
public record ReopenState(
    StoreId storeId,
    long durable,
    long lastAssigned,
    long visible,
    List<MemTable> unflushedOldestFirst) {
  /** Whether the next store must write commits that are only in the heap. */
  public boolean hasCommits() {
    return lastCommit() > 0;
  }

  /** The newest commit that can be taken over; 0 if none can. */
  long lastCommit() {
    LongAccumulator last = new LongAccumulator(Math::max, 0);
    forEachAbove(0, logged -> last.accumulate(logged.revision()));
    return last.get();
  }

  /** Passes on the visible records above {@code revision}, in order. */
  public void forEachAbove(long revision, Consumer<LogRecord> action) {
    for (MemTable memTable : unflushedOldestFirst) {
      memTable.forEachRecord(
          logged -> {
            if (logged.revision() > revision && logged.revision() <= visible) {
              action.accept(logged);
            }
          });
    }
  }
}
