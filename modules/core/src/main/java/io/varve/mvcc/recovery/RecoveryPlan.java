package io.varve.mvcc.recovery;

import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.status.LostRevisions;
import io.varve.mvcc.schema.StoreMeta;
import org.jspecify.annotations.Nullable;

/**
 * The plan for recovering a store at startup, derived from the findings on disk. Creating a plan
 * reads and writes nothing.
 *
 * @param recovered the newest commit that is left
 * @param onDisk the newest remaining commit that is on disk
 * @param lastAssigned the highest revision that may have been assigned before
 * @param readOnlyReason why the store opens read-only, or null
 * @param lost the revisions that were once visible and are now lost, or null
 * @param isDamaged whether records are missing that were on stable storage
 */
public record RecoveryPlan(
    long recovered,
    long onDisk,
    long lastAssigned,
    @Nullable String readOnlyReason,
    @Nullable LostRevisions lost,
    boolean isDamaged) {

  /**
   * Plans the recovery. All flushed commits had been logged, and the revision in the file SYNCED
   * had been synced, so data is lost if the log ends below the flushed revision or below the
   * revision in that file. The store then opens read-only until the operator accepts the loss.
   * Revisions above the recovered revision count as lost if a client may have seen commits with
   * those revisions.
   *
   * @param logEnd the revision of the last log record, 0 if there is none
   * @param carried the last commit that the previous instance of the store has left in the heap, or
   *     0
   * @param synced the revision in the file SYNCED
   * @param damage which file lacks something that was on stable storage, or null
   */
  static RecoveryPlan of(
      long flushed,
      long logEnd,
      long carried,
      long synced,
      StoreMeta.Ceiling ceiling,
      @Nullable String damage,
      boolean acceptDataLoss) {
    long onDisk = Math.max(flushed, logEnd);
    long recovered = Math.max(onDisk, carried);
    long lastAssigned = Math.max(recovered, Math.max(ceiling.revision(), synced));
    boolean missing = damage != null || flushed > logEnd || onDisk < synced;
    if (missing && !acceptDataLoss) {
      String reason = reason(Math.max(synced, flushed), logEnd, damage);
      return new RecoveryPlan(recovered, onDisk, lastAssigned, reason, null, true);
    }
    boolean wasSeen = missing || ceiling.visibleEarly();
    LostRevisions lost =
        wasSeen && lastAssigned > recovered
            ? new LostRevisions(new Revision(recovered), new Revision(lastAssigned))
            : null;
    return new RecoveryPlan(recovered, onDisk, lastAssigned, null, lost, missing);
  }

  private static String reason(long expected, long logEnd, @Nullable String damage) {
    String cause = damage == null ? "" : " Cause: " + damage;
    String what =
        logEnd >= expected && damage != null
            ? "Commits that were on stable storage are damaged or missing: " + damage
            : ("Commits that were on stable storage are missing: revision %s was reached, and the"
                    + " log ends at %s.%s")
                .formatted(expected, logEnd, cause);
    return what + " Restore a backup or a checkpoint, or " + StoreErrors.ACCEPT_LOSS + ".";
  }
}
