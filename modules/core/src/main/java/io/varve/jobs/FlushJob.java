package io.varve.jobs;

import io.varve.model.Revision;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.flush.FlushResult;
import java.time.Duration;
import java.util.function.Supplier;

/** Writes unflushed data to SST files. */
public final class FlushJob implements Job<FlushResult> {
  /**
   * The age at which even a small amount of data is flushed, because prune sees only flushed
   * commits, and a small commit may have deleted many keys.
   */
  private static final Duration MAX_AGE = Duration.ofMinutes(2);

  private final Supplier<MvccStore> store;
  private final JobHistory<FlushResult> history;
  private final long minBytes;

  /**
   * A job that flushes the {@code store} in use.
   *
   * @param minBytes a scheduled flush of fewer bytes is skipped if the commit log also has the
   *     data, until the data is two minutes old
   */
  public FlushJob(Supplier<MvccStore> store, long minBytes) {
    this.store = store;
    this.history = new JobHistory<>(store, FlushResult.none(Revision.ZERO));
    this.minBytes = minBytes;
  }

  @Override
  public String name() {
    return "flush";
  }

  /**
   * Whether there is enough to flush: an idle store must not make a small file at every interval.
   */
  @Override
  public boolean isDue() {
    MvccStore now = store.get();
    long bytes = now.memTableBytes();
    return bytes > 0
        && (!now.durability().usesLog()
            || bytes >= minBytes
            || now.unflushedAge().compareTo(MAX_AGE) >= 0);
  }

  @Override
  public FlushResult runOnce() {
    return history.record(() -> store.get().flush(), FlushResult::plus);
  }

  @Override
  public FlushResult runOnRequest() {
    return history.record(() -> store.get().freeHeap(), FlushResult::plus);
  }

  /** All flushes since the start. */
  public JobTotals<FlushResult> stats() {
    return history.totals();
  }
}
