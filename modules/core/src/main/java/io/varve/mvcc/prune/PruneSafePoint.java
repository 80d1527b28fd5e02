package io.varve.mvcc.prune;

import io.varve.log.codec.RetentionCodec;
import io.varve.model.Invariant;
import io.varve.model.KeyRange;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.read.HeldRevisions;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.SafePointTable;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.SortedRowWriter;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageService;
import java.util.function.Supplier;

/**
 * Raises safe points, on disk and in memory.
 *
 * <p>To drop versions, a caller plans with {@link #held()}, calls {@link #raise} with the safe
 * points of the plan, and keeps the versions that the returned revisions need. Used by one
 * maintenance thread.
 */
public record PruneSafePoint(
    StorageService storage, SnapshotRegistry snapshots, Supplier<RetentionPolicy> policy) {
  public SafePoints current() {
    return snapshots.safePoints();
  }

  public HeldRevisions held() {
    return snapshots.held();
  }

  /**
   * Persists and publishes safe points, and returns the revisions in use after that. The result
   * includes readers that have registered since the plan was made. Readers that register later
   * cannot read below the safe points.
   */
  public HeldRevisions raise(SafePoints needed, long visible) {
    long highest = needed.highest(KeyRange.ALL);
    Invariant.check(
        highest <= visible, "a safe point must not exceed the visible revision", visible, highest);
    SafePoints raised = current().raise(needed).bounded(policy.get().byKey());
    if (!raised.equals(current())) {
      new SafePointTable(storage).write(raised);
    }
    return snapshots.raise(raised);
  }

  /** Adds the safe points to an ingestion that removes versions, before any other row. */
  public void addTo(SortedRowWriter rows) {
    SafePoints now = current();
    rows.put(
        VersionedKeyCodec.SAFE_POINT, VersionedKeyCodec.revisionBytes(now.highest(KeyRange.ALL)));
    rows.put(VersionedKeyCodec.SAFE_POINTS, RetentionCodec.encode(now));
  }

  /** Gives an erased range one safe point, since the bounds within it are names of its keys. */
  void erase(KeyRange range) {
    long highest = current().highest(range);
    var _ = raise(SafePoints.NONE.raise(range, highest), highest);
    try (SstIngestion files = storage.ingest(ColumnFamily.VERSIONS)) {
      addTo(files);
      files.commit();
    }
  }
}
