package io.varve.jobs;

import io.varve.mvcc.MvccStore;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Rewrites all SST files to reclaim the space of pruned versions. Has no schedule. */
public final class CompactJob implements Job<Long> {
  /**
   * Runs background compactions on a daemon thread. Closing the store ends such a compaction early.
   */
  public static final Executor THREAD =
      work -> Thread.ofPlatform().name("varve-compact").daemon().start(work);

  private final Supplier<MvccStore> store;

  public CompactJob(Supplier<MvccStore> store) {
    this.store = store;
  }

  @Override
  public String name() {
    return "compact";
  }

  /** Returns the bytes of SST files that are left. */
  @Override
  public Long runOnce() {
    MvccStore now = store.get();
    now.compaction().compact();
    return now.status().engine().totalSstBytes();
  }
}
