package io.varve.mvcc;

import io.varve.commit.CommitPipeline;
import io.varve.commit.RevisionAllocator;
import io.varve.commit.StoreStateMachine;
import io.varve.commit.Watermarks;
import io.varve.log.CommitLog;
import io.varve.log.LogRecord;
import io.varve.memtable.MemTables;
import io.varve.model.Revision;
import io.varve.mvcc.holds.RevisionHolds;
import io.varve.mvcc.read.CommitTimes;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.StoreMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A store in its role as a replica in a cluster. The store follows a leader and applies the
 * leader's records, until the store is told to lead. A store that has led is reopened before it
 * follows again, because it may hold commits that the cluster never agreed on. Used by one thread
 * at a time unless a method says otherwise.
 */
public final class Replica {
  private final MvccSettings settings;
  private final StoreMeta meta;
  private final CommitLog log;
  private final ReentrantLock commitLock;
  private final StoreStateMachine state;
  private final Watermarks watermarks;
  private final RevisionAllocator revisions;
  private final MemTables memTables;
  private final CommitPipeline commits;
  private final CommitApplier applier;
  private final SnapshotRegistry registry;
  private final RevisionHolds holds;
  private final RetentionManager retention;
  private final MaintenanceCoordinator maintenance;
  private final CommitTimes times;

  Replica(StoreParts parts) {
    this.settings = parts.settings;
    this.meta = parts.meta;
    this.log = parts.openedLog.log();
    this.commitLock = parts.commitLock;
    this.state = parts.state;
    this.watermarks = parts.watermarks;
    this.revisions = parts.revisions;
    this.memTables = parts.memTables;
    this.commits = parts.commits;
    this.applier = parts.applier;
    this.registry = parts.registry;
    this.holds = parts.holds;
    this.retention = parts.retention;
    this.maintenance = parts.maintenance;
    this.times = parts.times;
  }

  /** The newest revision that this store has applied. Thread-safe. */
  public Revision applied() {
    return new Revision(watermarks.visible());
  }

  /**
   * The revision up to which everything is in SST files, and survives a power failure. Thread-safe.
   */
  public Revision flushed() {
    return new Revision(maintenance.flushed());
  }

  /** Whether a flush has failed on a corrupt file, so that the memtables will fill up. */
  public boolean isFlushBlocked() {
    return maintenance.isFlushBlocked();
  }

  /**
   * Writes the next records to the local log, and applies them. If the write or the application
   * fails, the store becomes read-only and asks to be reopened, as after a failed commit.
   *
   * @throws io.varve.model.api.StoreException {@code STORAGE_IO} if the disk fails, and {@code
   *     STORE_UNAVAILABLE} if the store is closed or waits to be reopened
   */
  public void apply(List<? extends LogRecord> records) {
    state.requireNotClosed();
    if (state.needsReopening()) {
      state.requireLive();
    }
    // First, so that the memtables do not grow while flushes fail.
    if (memTables.view().bytes() >= settings.limits().memTables().maxBytes()) {
      var _ = maintenance.flush();
    }
    List<SnapshotRegistry.Lease> guards = new ArrayList<>();
    try {
      List<LogRecord> own =
          records.stream().map(logged -> holds.localize(logged, guards::add)).toList();
      var _ = log.local().write(own);
      own.forEach(this::applyLogged);
    } catch (RuntimeException | Error e) {
      commits.becomeReadOnly("Storing the commits of the leader failed.", e);
      throw e;
    }
    guards.forEach(SnapshotRegistry.Lease::close); // after a failure, the log may have the tags
    commits.afterApply();
  }

  private void applyLogged(LogRecord logged) {
    watermarks.markDurable(logged.revision());
    applier.apply(logged);
  }

  /**
   * Makes this store the leader, whose own commits follow the last applied commit. Returns false if
   * the store is not a follower.
   */
  public boolean lead() {
    commitLock.lock();
    try {
      long applied = watermarks.visible();
      long lastAssigned = Math.max(revisions.lastAssigned(), applied);
      // After a loss of the log, the time index can be ahead, and would alter earlier times.
      long lastTimeMs = Math.max(log.bounds().lastTimeMs(), times.timeOf(applied).toEpochMilli());
      revisions.startAt(lastAssigned, applied, lastTimeMs);
      return state.lead();
    } finally {
      commitLock.unlock();
    }
  }

  /**
   * Puts the retention in force and releases expired holds, as a new leader must. Waits for the
   * cluster; used while the store leads.
   */
  public void initializeLeader() {
    retention.giveUp(0); // it was asked for while another store led
    retention.applySettings();
    var _ = holds.expireOverdue();
  }

  /**
   * Allows the stores of the cluster to prune the versions that the retention no longer keeps,
   * unless they are already allowed to prune that far. Waits for the cluster. Used while this store
   * leads.
   *
   * @param atMost the {@link #oldestRead} of the other stores
   */
  public void raiseSafePoint(long atMost) {
    retention.raiseCutoffs(Math.min(registry.oldestReader(), atMost), maintenance.flushed());
  }

  /**
   * The oldest revision that is being read, or the newest revision of the store if that is lower.
   * Thread-safe.
   */
  public long oldestRead() {
    long newest = watermarks.visible(); // first: a reader that comes later has at least this
    return Math.min(newest, registry.oldestReader());
  }

  /**
   * Returns when the record with an applied {@code revision} was ordered, in ms since 1970, or 0 if
   * that time is pruned. All stores with the same history return the same time. Thread-safe.
   */
  public long timeMsOf(long revision) {
    state.requireNotClosed();
    return times.exactTimeMsOf(revision);
  }

  /** The position that {@link #storePosition} noted last, or null. */
  public byte @Nullable [] position() {
    return meta.position();
  }

  /**
   * Stores the position of this store in the Raft log, on stable storage. Every copy of the store
   * includes the position. The store must have flushed everything before the position. Thread-safe.
   */
  public void storePosition(byte[] position) {
    meta.writePosition(position);
  }

  /** Deletes the position, on stable storage, because the store is no longer part of a cluster. */
  public void deletePosition() {
    meta.deletePosition();
  }
}
