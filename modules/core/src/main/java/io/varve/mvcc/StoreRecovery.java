package io.varve.mvcc;

import io.varve.commit.StoreStateMachine;
import io.varve.log.CommitLog;
import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.memtable.MemTableLimits;
import io.varve.model.KeyRange;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.flush.PreparedVersions;
import io.varve.mvcc.recovery.RecoveryPlan;
import io.varve.mvcc.recovery.ReopenState;
import io.varve.mvcc.schema.SafePointTable;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.table.Recovery;
import io.varve.storage.StorageBatch;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a store to the state that its {@link RecoveryPlan} describes: loads the metadata, replays
 * the log, and records which revisions were lost. Used once, by one thread.
 */
final class StoreRecovery {
  private static final Logger logger = LoggerFactory.getLogger(StoreRecovery.class);

  private final StoreParts parts;
  private final @Nullable ReopenState before;
  private final RecoveryPlan plan;
  private final StoreStateMachine state;
  private final TimeIndex times;

  /** The flushed revision before the replay. */
  private final long flushed;

  private boolean mayFlush = true;

  /** Prepares the recovery. {@code before} is what the previous instance of the store has left. */
  StoreRecovery(StoreParts parts, @Nullable ReopenState before) {
    this.parts = parts;
    this.before = before;
    this.plan = parts.openedLog.plan();
    this.state = parts.state;
    this.times = new TimeIndex(parts.storage);
    this.flushed = parts.maintenance.flushed();
  }

  /**
   * Recovers the store. A store that may not be written requests a reopening, which may allow
   * writes again, unless the operator must first decide on a loss of data.
   *
   * @param synced the revision in the file SYNCED
   * @param unwritable why no file may be changed, or null if files may be changed
   */
  void run(long synced, @Nullable StoreException unwritable) {
    // A log that is only read is not synced again; the file SYNCED says how much of it was.
    parts.watermarks.markDurable(Math.min(synced, parts.log.bounds().last()));
    if (unwritable == null) {
      recover();
      if (state.isLive()) {
        // The clocks of a cluster's nodes may differ by ten seconds.
        parts.snapshots.checkClock(
            parts.log.bounds().lastTimeMs(),
            Duration.ofSeconds(parts.settings.isReplica() ? 10 : 1));
      }
      return;
    }
    boolean isTransient = plan.readOnlyReason() == null && state.failed(unwritable.detail());
    recover();
    if (isTransient) {
      parts.listener.becameReadOnly(unwritable.detail(), unwritable);
    }
  }

  /** The order of the steps matters, because a crash may end the recovery after any of them. */
  private void recover() {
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
    parts.sideTables.forEach(table -> table.recover(recovery));
    // These two may log changes, and nothing is pruned before the last has recovered.
    parts.holds.recover(recovery);
    parts.retention.recover(isWritable);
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
      parts.sideTables.forEach(table -> table.rebuildAbove(metadataEnd));
    }
  }

  /**
   * Applies the records above the flushed revision: first those of the log, and then those that are
   * only in the heap of the previous instance. With the log turned off, that heap is the only place
   * that has the visible commits that were not flushed.
   */
  private void replayLog() {
    CommitLog log = parts.log;
    if (flushed > 0) {
      parts.watermarks.publish(flushed);
    }
    parts.watermarks.markDurable(Math.max(flushed, log.bounds().durable()));
    if (log.bounds().base() <= flushed) {
      try (LogCursor unflushed = log.readAfter(flushed)) {
        for (LogRecord next = unflushed.next(); next != null; next = unflushed.next()) {
          apply(next);
        }
      }
    }
    if (before != null) {
      before.forEachAbove(plan.onDisk(), this::takeOver);
    }
    parts.memTables.startAt(plan.recovered());
    parts.revisions.startAt(plan.lastAssigned(), plan.recovered(), log.bounds().lastTimeMs());
  }

  /** Flushes only large memtables, so that requests need not wait for a flush at startup. */
  private void apply(LogRecord logged) {
    parts.apply(logged);
    MemTableLimits limits = parts.settings.limits().memTables();
    long largeBytes = Math.max(limits.flushBytes(), limits.maxBytes() / 4 * 3);
    if (mayFlush && state.isLive() && parts.memTables.view().bytes() >= largeBytes) {
      try {
        var _ = parts.maintenance.flush();
      } catch (StoreException e) {
        if (e.code() != ErrorCode.STORAGE_CORRUPTED) {
          throw e;
        }
        mayFlush = false; // the store reports the damage once it is open, and still serves reads
      }
    }
  }

  private void takeOver(LogRecord carried) {
    long visible = parts.watermarks.visible();
    if (carried.previous() != visible) {
      throw StoreErrors.corrupted(
          "the commits between revisions %s and %s are missing."
              .formatted(visible, carried.revision()),
          null);
    }
    var _ = parts.log.write(List.of(carried));
    apply(carried);
  }

  private void prepareToWrite() {
    if (parts.meta.position() != null) {
      parts.meta.writePosition(null); // the cluster will not have what is written here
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
