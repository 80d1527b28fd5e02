package io.varve.mvcc;

import io.varve.commit.StoreStateMachine;
import io.varve.log.CommitLog;
import io.varve.model.KeyRange;
import io.varve.model.api.StoreException;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.flush.PreparedVersions;
import io.varve.mvcc.recovery.RecoveryPlan;
import io.varve.mvcc.schema.SafePointTable;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.table.Recovery;
import io.varve.storage.StorageBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a store to the state that its {@link RecoveryPlan} describes: loads the metadata, replays
 * the log, and records which revisions were lost. Used once, by one thread.
 */
final class StoreRecovery {
  private static final Logger logger = LoggerFactory.getLogger(StoreRecovery.class);

  private final StoreParts parts;
  private final LogReplay replay;
  private final RecoveryPlan plan;
  private final StoreStateMachine state;
  private final TimeIndex times;

  /** The flushed revision before the replay. */
  private final long flushed;

  StoreRecovery(StoreParts parts, LogReplay replay) {
    this.parts = parts;
    this.replay = replay;
    this.plan = parts.openedLog.plan();
    this.state = parts.state;
    this.times = new TimeIndex(parts.storage);
    this.flushed = parts.maintenance.flushed();
  }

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

  /** The order of the steps matters, because a crash may end the recovery after any of them. */
  void recover() {
    boolean isReplica = parts.settings.isReplica();
    if (isReplica) {
      state.follow();
    }
    if (plan.readOnlyReason() != null) {
      state.becomeReadOnly(plan.readOnlyReason());
    }
    repairFlushed();
    replayLog();
    if (isReplica) {
      parts.watermarks.markDurable(plan.recovered()); // the cluster had it before this store did
    }
    boolean isWritable = state.isOpen();
    if (isWritable) {
      prepareToWrite();
    }
    var recovery =
        new Recovery(plan.recovered(), plan.lost(), plan.isDamaged(), isWritable, isReplica);
    parts.recovered.forEach(table -> table.recover(recovery));
    if (state.isOpen()) {
      acceptLosses();
    }
  }

  /**
   * Removes what an unfinished flush has left, and makes up for rows that {@code meta} has lost.
   */
  private void repairFlushed() {
    var stored = new SafePointTable(parts.storage);
    // A safe point above what was recovered belongs to a flush that did not get to drop anything.
    SafePoints safePoints = stored.read().atMost(plan.recovered());
    long metadataEnd = times.lastRevision();
    if (metadataEnd < flushed) {
      // A read by time or by a hold could be wrong below the flushed revision.
      safePoints = safePoints.raise(KeyRange.ALL, flushed);
    }
    var _ = parts.registry.raise(safePoints);
    if (state.isLive()) {
      PreparedVersions.discardAbove(parts.storage, plan.recovered());
    }
    if (metadataEnd < flushed && state.isOpen()) {
      stored.write(safePoints);
      parts.recovered.forEach(table -> table.rebuildAbove(metadataEnd));
    }
  }

  private void replayLog() {
    CommitLog log = parts.openedLog.log();
    if (flushed > 0) {
      parts.watermarks.publish(flushed);
    }
    parts.watermarks.markDurable(Math.max(flushed, log.bounds().durable()));
    replay.run();
    parts.memTables.startAt(plan.recovered());
    parts.revisions.startAt(plan.lastAssigned(), plan.recovered(), log.bounds().lastTimeMs());
  }

  private void prepareToWrite() {
    if (parts.meta.position() != null) {
      parts.meta.deletePosition(); // the cluster will not have what is written here
    }
    if (plan.lost() != null) {
      if (!parts.lost.ranges().contains(plan.lost())) {
        warnOfLoss();
      }
      // The file SYNCED, which is about to be lowered, may be all that names the highest assigned
      // revision.
      parts.meta.writeCeiling(new StoreMeta.Ceiling(plan.lastAssigned(), true));
    }
  }

  /**
   * Lowers the file SYNCED, and extends the time index to the flushed revision. This must be the
   * last step, because the next start no longer detects what was lost.
   */
  private void acceptLosses() {
    parts.syncedFile.raiseTo(parts.watermarks.durable());
    if (times.lastRevision() < flushed) {
      StorageBatch rows = new StorageBatch();
      times.extendTo(rows, flushed, parts.clock.millis());
      parts.storage.write(rows);
    }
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
}
