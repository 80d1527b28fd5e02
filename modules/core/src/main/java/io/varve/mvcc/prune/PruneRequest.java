package io.varve.mvcc.prune;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a prune.
 *
 * @param retention a rule to apply once, to the versions that are flushed now; or null to apply
 *     only the settings
 * @param keys the key or the prefix that this rule names, or all keys; see {@link
 *     RetentionPolicy#keysPrunedFor}
 * @param dryRun whether to only count the versions, by the rule of the settings if no rule is given
 * @param budget how long the prune may take before it leaves the rest to the next run
 * @param log which files of the log the prune removes
 */
public record PruneRequest(
    @Nullable Retention retention,
    KeyRange keys,
    boolean dryRun,
    Duration budget,
    LogTrimPolicy log) {
  /** A prune on request. */
  public PruneRequest(@Nullable Retention retention, boolean dryRun, Duration budget) {
    this(retention, KeyRange.ALL, dryRun, budget, LogTrimPolicy.PRUNED);
  }

  /**
   * Returns a copy of this request for a key or a prefix. The range of all keys means the keys
   * under the default rule. A prune of a key or a prefix leaves the log alone, because the log
   * serves the watchers of all keys.
   */
  public PruneRequest withKeys(KeyRange named) {
    return new PruneRequest(
        retention, named, dryRun, budget, named.equals(KeyRange.ALL) ? log : LogTrimPolicy.NONE);
  }

  /**
   * Whether the commit log must also be cleared of the versions that the rule of this request
   * removes.
   */
  public boolean clearsLog() {
    return retention != null && !dryRun && log == LogTrimPolicy.PRUNED;
  }

  /** The key or the prefix that it names, or null. */
  public @Nullable Key prefix() {
    return keys.start();
  }

  /** The prune of the scheduled job. */
  public static PruneRequest scheduled(Duration budget) {
    return new PruneRequest(null, KeyRange.ALL, false, budget, LogTrimPolicy.BY_SETTINGS);
  }

  /** The prune that is run when the disk or the store is full. */
  public static PruneRequest reclaimingSpace(Duration budget) {
    return new PruneRequest(null, KeyRange.ALL, false, budget, LogTrimPolicy.FLUSHED);
  }
}
