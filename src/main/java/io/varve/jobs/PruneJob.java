package io.varve.jobs;

import io.varve.model.Retention;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.gc.PruneRequest;
import io.varve.mvcc.gc.PruneResult;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Removes versions that are no longer needed, and old log records, within a time budget. */
public final class PruneJob implements Job<PruneResult> {
  private final Supplier<MvccStore> store;
  private final Duration budget;

  /** Written by one run at a time, read by all. */
  private volatile JobTotals<PruneResult> stats = new JobTotals<>(0, 0, PruneResult.NONE, null);

  /** A job that prunes the {@code store} in use, for {@code budget} at a time. */
  public PruneJob(Supplier<MvccStore> store, Duration budget) {
    this.store = store;
    this.budget = budget;
  }

  @Override
  public String name() {
    return "prune";
  }

  @Override
  public PruneResult runOnce() {
    return run(PruneRequest.scheduled(budget));
  }

  /**
   * Prunes on request. Also removes all files of the log that flush and prune are done with,
   * whatever their age.
   *
   * @param retention the rule, or null for that of the settings
   * @param dryRun whether to only count what would be removed
   */
  public PruneResult runOnce(@Nullable Retention retention, boolean dryRun) {
    return run(new PruneRequest(retention, dryRun, budget));
  }

  /** Prunes when disk space has run out, and trims all of the log that can be trimmed. */
  PruneResult reclaimSpace() {
    return run(PruneRequest.reclaimingSpace(budget));
  }

  private PruneResult run(PruneRequest request) {
    try {
      PruneResult run = store.get().prune(request);
      if (!request.dryRun()) {
        stats = stats.succeeded(stats.work().plus(run));
      }
      return run;
    } catch (RuntimeException e) {
      stats = stats.failed(e.toString());
      throw e;
    }
  }

  /**
   * Bytes that a compaction may free: of pruned versions, and of removed idempotency records and
   * expiries.
   */
  long removedBytes() {
    return stats.work().bytes() + store.get().removedMetaBytes();
  }

  /** All prunes since the start; a dry run does not count. */
  public JobTotals<PruneResult> stats() {
    return stats;
  }
}
