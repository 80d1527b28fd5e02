package io.varve.mvcc;

import io.varve.log.Commit;
import io.varve.log.CommitLog;
import io.varve.log.LogBounds;
import io.varve.memtable.MemTables;
import io.varve.model.CommitRecord;
import io.varve.model.CommitRecord.KeyWrite;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import java.time.Instant;
import java.util.List;

/** Looks up past commits in the overlay, or else in the log as far as it goes back. */
record CommitHistory(MemTables overlay, CommitLog log) {
  /**
   * Returns the commit of {@code revision}, which must be visible, with at most {@code maxWrites}
   * of its writes to keys in {@code shown}. If it changed no such key, only its time is returned.
   * Throws REVISION_PRUNED if the commit was trimmed from the log, and NOT_FOUND if the revision is
   * not that of a commit: a change of something other than keys has a revision too.
   */
  CommitRecord commit(Revision revision, KeyRanges shown, int maxWrites) {
    // In this order: a commit leaves the overlay only after it is in the log.
    Commit commit = overlay.commit(revision.value());
    if (commit == null) {
      commit = logged(revision);
    }
    List<KeyWrite> writes =
        commit.writes().stream()
            .filter(write -> shown.contains(write.key()))
            .limit(maxWrites + 1L)
            .map(write -> new KeyWrite(write.key(), write.value() == null))
            .toList();
    List<KeyRange> deletedRanges =
        commit.deletedRanges().stream().flatMap(range -> shown.within(range).stream()).toList();
    boolean isHidden =
        writes.isEmpty()
            && deletedRanges.isEmpty()
            && !(commit.writes().isEmpty() && commit.deletedRanges().isEmpty());
    return new CommitRecord(
        revision,
        Instant.ofEpochMilli(commit.timeMs()),
        isHidden ? null : commit.transactionId(),
        isHidden ? null : commit.label(),
        deletedRanges,
        writes.stream().limit(maxWrites).toList(),
        writes.size() > maxWrites);
  }

  private Commit logged(Revision revision) {
    LogBounds bounds = log.bounds();
    if (revision.value() > 0 && revision.value() <= bounds.base()) {
      long oldest = bounds.first() == 0 ? bounds.base() + 1 : bounds.first();
      throw StoreErrors.commitTrimmed(revision, new Revision(oldest));
    }
    Commit commit = revision.value() == 0 ? null : log.get(revision.value());
    if (commit == null) {
      throw StoreErrors.noSuchCommit(revision);
    }
    return commit;
  }
}
