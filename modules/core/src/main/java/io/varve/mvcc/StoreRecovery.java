package io.varve.mvcc;

import io.varve.commit.RevisionAllocator;
import io.varve.commit.StoreStateMachine;
import io.varve.commit.Watermarks;
import io.varve.log.CommitLog;
import io.varve.memtable.MemTables;
import io.varve.model.KeyRange;
import io.varve.model.api.StoreException;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.flush.PreparedVersions;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.recovery.RecoveryPlan;
import io.varve.mvcc.recovery.SyncedRevisionFile;
import io.varve.mvcc.schema.ExpiryTable;
import io.varve.mvcc.schema.IdempotencyTable;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.time.InstantSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
    RetentionManager retention,
    ExpiryTable expiries,
    IdempotencyTable idempotency) {
  private static final Logger logger = LoggerFactory.getLogger(StoreRecovery.class);

  /**
   * Recovers the store for reading only. Requests a reopening, which may allow writes again, unless
   * the operator must first decide on a loss of data.
   */
  void recoverReadOnly(StoreException unwritable, MvccListener listener) {
    boolean isTransient = plan.readOnlyReason() == null && state.failed(unwritable.detail());
    recover();
    if (isTransient) {
      listener.becameReadOnly(unwritable.detail(), unwritable);
    }
  }

  void recover() {
    lost.load();
    holds.load();
    // A safe point above what was recovered belongs to a flush that did not get to drop anything.
    SafePoints safePoints = meta().safePoints().atMost(plan.recovered());
    long metadataEnd = new TimeIndex(storage).lastRevision();
    if (metadataEnd < flushed) {
      // A read by time or by a hold could be wrong below the flushed revision.
      safePoints = safePoints.raise(KeyRange.ALL, flushed);
    }
    var _ = registry.raise(safePoints);
    if (settings.isReplica()) {
      state.follow();
    }
    if (plan.readOnlyReason() != null) {
      state.becomeReadOnly(plan.readOnlyReason());
    }
    if (state.isLive()) {
      PreparedVersions.discardAbove(storage, plan.recovered());
    }
    if (metadataEnd < flushed && state.isOpen()) {
      rebuildMetadata(metadataEnd, safePoints);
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
      retention.applySettings();
    }
    if (settings.isReplica()) {
      watermarks.markDurable(plan.recovered()); // the cluster had it before this store did
    } else {
      // The release of a hold may be among the records that are missing.
      holds.releaseInvalid(
          plan.recovered(), plan.isDamaged() ? registry.safePoints() : SafePoints.NONE);
    }
    if (state.isOpen()) {
      lost.closeNewLosses();
      extendTimeIndex();
    }
    idempotency.noteLost(lost.ranges());
    retention.start();
  }

  /**
   * Rebuilds the essential metadata for the revisions above {@code end}, whose metadata rows are
   * lost.
   */
  private void rebuildMetadata(long end, SafePoints safePoints) {
    meta().writeSafePoints(safePoints);
    expiries.rebuildAbove(end);
  }

  /**
   * Extends the time index to the flushed revision, which marks the loss of rows as accepted. This
   * must be the last step of recovery, because the next start no longer detects the loss.
   */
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
      if (!lost.ranges().contains(plan.lost())) {
        warnOfLoss();
      }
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

  private void warnOfLoss() {
    logger.warn(
        "The store may have lost acknowledged commits after revision {}, because {}. Repeat the"
            + " writes that are missing. New revisions begin above {}",
        plan.recovered(),
        plan.isDamaged()
            ? "its files are damaged or missing"
            : "it was not closed, and did not sync each commit. Without a commit log, any crash"
                + " loses the unflushed commits; with a sync interval, only a crash of the"
                + " machine loses commits",
        plan.lastAssigned());
  }

  private StoreMeta meta() {
    return new StoreMeta(storage);
  }
}
