package io.varve.mvcc.gc;

import io.varve.model.Key;
import io.varve.model.history.Retention;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a prune is to do.
 *
 * @param retention a rule to apply once, to the versions that are flushed now; or null for only the
 *     settings
 * @param prefix the prefix that this rule names, or null; see {@link RetentionPolicy#keysPrunedFor}
 * @param dryRun only count; with the settings' rule if none is given
 * @param budget how long it may take before it leaves the rest to the next run
 * @param log which files of the log it removes
 */
public record PruneRequest(
    @Nullable Retention retention,
    @Nullable Key prefix,
    boolean dryRun,
    Duration budget,
    LogTrimPolicy log) {
  /** A prune on request. */
  public PruneRequest(@Nullable Retention retention, boolean dryRun, Duration budget) {
    this(retention, null, dryRun, budget, LogTrimPolicy.PRUNED);
  }

  /** Returns this request for the keys with a prefix, or for those under the default rule. */
  public PruneRequest withPrefix(@Nullable Key named) {
    return new PruneRequest(retention, named, dryRun, budget, log);
  }

  /** The prune of the scheduled job. */
  public static PruneRequest scheduled(Duration budget) {
    return new PruneRequest(null, null, false, budget, LogTrimPolicy.BY_SETTINGS);
  }

  /** The prune that is run when the disk or the store is full. */
  public static PruneRequest reclaimingSpace(Duration budget) {
    return new PruneRequest(null, null, false, budget, LogTrimPolicy.FLUSHED);
  }
}
