package io.varve.mvcc.recovery;

import io.varve.log.LogRecord;
import io.varve.memtable.MemTable;
import io.varve.model.StoreId;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;

/**
 * What a store that failed leaves to the one that is opened in its place, in the same process: what
 * it had promised, and, with the log off, the commits that are only in its heap.
 *
 * @param storeId the id of the store that failed
 * @param durable what the next store must find on disk, or else durable commits were lost
 * @param lastAssigned the highest revision that was assigned
 * @param visible the newest visible commit
 * @param unflushedOldestFirst commits in the heap that the next store takes over; none where the
 *     log has them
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
