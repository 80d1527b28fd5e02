package io.varve.mvcc.prune;

import io.varve.model.Revision;
import java.time.Duration;

/**
 * What a prune did, or would have done in a dry run.
 *
 * @param keys keys looked at
 * @param versions versions removed, tombstones included
 * @param bytes bytes of the keys and values removed
 * @param progress the revisions that pruning has reached
 * @param complete whether the prune has removed everything that it may remove. Only for a prune
 *     with its own rule, versions that snapshots need, and copies in the commit log, also make the
 *     prune incomplete
 * @param dryRun whether nothing was actually removed
 * @param took time it took
 */
public record PruneResult(
    long keys,
    long versions,
    long bytes,
    Progress progress,
    boolean complete,
    boolean dryRun,
    Duration took) {
  /**
   * The revisions that pruning has reached.
   *
   * @param logRecordsUpTo the log is trimmed below this revision
   * @param prunedTo the smallest revision at which every key can be read
   * @param position every write up to this revision has been dealt with
   */
  public record Progress(Revision logRecordsUpTo, Revision prunedTo, Revision position) {}

  /** The result before the first prune. */
  public static final PruneResult NONE =
      new PruneResult(
          0,
          0,
          0,
          new Progress(Revision.ZERO, Revision.ZERO, Revision.ZERO),
          true,
          false,
          Duration.ZERO);

  /**
   * Combines this result with a later result. The counts are added, and the other fields are taken
   * from the later result.
   */
  public PruneResult plus(PruneResult later) {
    return new PruneResult(
        keys + later.keys,
        versions + later.versions,
        bytes + later.bytes,
        later.progress,
        later.complete,
        later.dryRun,
        later.took);
  }
}
