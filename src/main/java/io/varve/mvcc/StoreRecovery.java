package io.varve.mvcc;

import io.varve.commit.RevisionAllocator;
import io.varve.commit.StoreStateMachine;
import io.varve.commit.Watermarks;
import io.varve.log.CommitLog;
import io.varve.memtable.MemTables;
import io.varve.model.StoreException;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.recovery.RecoveryPlan;
import io.varve.mvcc.recovery.SyncedRevisionFile;
import io.varve.mvcc.schema.ExpiryTable;
import io.varve.mvcc.schema.IdempotencyTable;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.time.InstantSource;

/**
 * Brings a store to the state that its {@link RecoveryPlan} describes: loads the metadata, replays
 * the log, and records which revisions were lost. Used once, by one thread.
 *
 * @param flushed the flushed revision before the replay
 */
record StoreRecovery(
    RecoveryPlan plan,
    long flushed,
    LogReplay replay,
    StorageService storage,
    CommitLog log,
    SyncedRevisionFile syncedFile,
    MvccSettings settings,
    InstantSource clock,
    StoreStateMachine state,
    Watermarks watermarks,
    RevisionAllocator revisions,
    MemTables memTables,
    SnapshotRegistry registry,
    LostRevisionTable lost,
    RevisionHolds holds,
    MetadataLog metadataLog,
    ExpiryTable expiries,
    IdempotencyTable idempotency) {
  /** Unless the operator has to decide on a loss, asks for a reopening, which may write again. */
  void recoverReadOnly(StoreException unwritable, MvccListener listener) {
    boolean isTransient = plan.readOnlyReason() == null && state.failed(unwritable.detail());
    recover();
    if (isTransient) {
      listener.becameReadOnly(unwritable.detail(), unwritable);
    }
  }

  void recover() {
    lost.load();
    holds.load(); // a replay may flush
    // A safe point above what was recovered belongs to a flush that did not get to drop anything.
    long safePoint = Math.min(safePointOnDisk(), plan.recovered());
    long metadataEnd = new TimeIndex(storage).lastRevision();
    if (metadataEnd < flushed) {
      // A read by time or by a hold could be wrong below the flushed revision.
      safePoint = Math.max(safePoint, flushed);
    }
    registry.raiseSafePoint(safePoint);
    if (settings.isReplica()) {
      state.follow();
    }
    if (plan.readOnlyReason() != null) {
      state.becomeReadOnly(plan.readOnlyReason());
    }
    if (metadataEnd < flushed && state.isOpen()) {
      rebuildMetadata(metadataEnd, safePoint);
    }
    if (flushed > 0) {
      watermarks.publish(flushed);
    }
    watermarks.markDurable(Math.max(flushed, log.bounds().durable()));
    replay.run();
    memTables.startAt(plan.recovered());
    revisions.startAt(plan.lastAssigned(), plan.recovered(), log.bounds().lastTimeMs());
    if (state.isOpen()) {
      if (meta().position() != null) {
        meta().deletePosition(); // the cluster will not have what is written here
      }
      noteLoss();
      metadataLog.applyRetention(settings.retention());
    }
    if (settings.isReplica()) {
      watermarks.markDurable(plan.recovered()); // the cluster had it before this store did
    } else {
      // The release of a hold may be among the records that are missing.
      holds.releaseInvalid(plan.recovered(), plan.isDamaged() ? safePoint : 0);
    }
    if (state.isOpen()) {
      lost.closeNewLosses();
      extendTimeIndex();
    }
    idempotency.noteLost(lost.ranges());
  }

  /** Rebuilds what the store cannot do without of the rows above {@code end}, which are lost. */
  private void rebuildMetadata(long end, long safePoint) {
    meta().writePrunedTo(safePoint);
    expiries.rebuildAbove(end);
  }

  /** Marks the loss of rows as accepted. Must come last: the next start will not see it. */
  private void extendTimeIndex() {
    if (new TimeIndex(storage).lastRevision() >= flushed) {
      return;
    }
    StorageBatch rows = new StorageBatch();
    new TimeIndex(storage).extendTo(rows, flushed, clock.millis());
    meta().write(rows);
  }

  /** Notes on disk which revisions were lost, before the store writes again. */
  private void noteLoss() {
    if (plan.lost() != null) {
      // The file SYNCED, which is about to be lowered, may be all that names the highest assigned
      // revision.
      meta().writeCeiling(new StoreMeta.Ceiling(plan.lastAssigned(), true));
      lost.add(plan.lost());
      StorageBatch times = new StorageBatch();
      var _ = new TimeIndex(storage).removeAbove(times, plan.recovered());
      meta().write(times);
    }
    syncedFile.raiseTo(watermarks.durable());
  }

  /**
   * The safe point of the run before: the removals on disk may name a higher one than {@code meta}.
   */
  private long safePointOnDisk() {
    byte[] removed = storage.get(ColumnFamily.VERSIONS, VersionedKeyCodec.SAFE_POINT);
    return Math.max(meta().prunedTo(), VersionedKeyCodec.revisionOf(removed));
  }

  private StoreMeta meta() {
    return new StoreMeta(storage);
  }
}
