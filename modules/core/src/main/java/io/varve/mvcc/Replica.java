package io.varve.mvcc;

import io.varve.log.LogRecord;
import io.varve.model.Revision;
import io.varve.mvcc.read.SnapshotRegistry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A store in its role as a replica in a cluster. The store follows a leader and applies the
 * leader's records, until the store is told to lead. A store that has led is reopened before it
 * follows again, because it may hold commits that the cluster never agreed on. Used by one thread
 * at a time unless a method says otherwise.
 */
public final class Replica {
  private final StoreParts parts;

  Replica(StoreParts parts) {
    this.parts = parts;
  }

  /** The newest revision that this store has applied. Thread-safe. */
  public Revision applied() {
    return new Revision(parts.watermarks.visible());
  }

  /**
   * The revision up to which everything is in SST files, and survives a power failure. Thread-safe.
   */
  public Revision flushed() {
    return new Revision(parts.maintenance.flushed());
  }

  /** Whether a flush has failed on a corrupt file, so that the memtables will fill up. */
  public boolean isFlushBlocked() {
    return parts.maintenance.isFlushBlocked();
  }

  /**
   * Writes the next records to the local log, and applies them. If the write or the application
   * fails, the store becomes read-only and asks to be reopened, as after a failed commit.
   *
   * @throws io.varve.model.api.StoreException {@code STORAGE_IO} if the disk fails, and {@code
   *     STORE_UNAVAILABLE} if the store is closed or waits to be reopened
   */
  public void apply(List<? extends LogRecord> records) {
    parts.state.requireNotClosed();
    if (parts.state.needsReopening()) {
      parts.state.requireLive();
    }
    // First, so that the memtables do not grow while flushes fail.
    if (parts.memTables.view().bytes() >= parts.settings.limits().memTables().maxBytes()) {
      var _ = parts.maintenance.flush();
    }
    List<SnapshotRegistry.Lease> guards = new ArrayList<>();
    try {
      List<LogRecord> own =
          records.stream().map(logged -> parts.holds.localize(logged, guards::add)).toList();
      var _ = parts.log.local().write(own);
      for (LogRecord logged : own) {
        parts.watermarks.markDurable(logged.revision());
        parts.apply(logged);
      }
    } catch (RuntimeException | Error e) {
      parts.commits.becomeReadOnly("Storing the commits of the leader failed.", e);
      throw e;
    }
    guards.forEach(SnapshotRegistry.Lease::close); // after a failure, the log may have the tags
    parts.commits.afterApply();
  }

  /**
   * Makes this store the leader, whose own commits follow the last applied commit. Returns false if
   * the store is not a follower.
   */
  public boolean lead() {
    parts.commitLock.lock();
    try {
      long applied = parts.watermarks.visible();
      long lastAssigned = Math.max(parts.revisions.lastAssigned(), applied);
      // After a loss of the log, the time index can be ahead, and would alter earlier times.
      long lastTimeMs =
          Math.max(parts.log.bounds().lastTimeMs(), parts.times.timeOf(applied).toEpochMilli());
      parts.revisions.startAt(lastAssigned, applied, lastTimeMs);
      return parts.state.lead();
    } finally {
      parts.commitLock.unlock();
    }
  }

  /**
   * Puts the retention in force and releases expired holds, as a new leader must. Waits for the
   * cluster; used while the store leads.
   */
  public void initializeLeader() {
    parts.retention.giveUpHistory(0); // it was asked for while another store led
    parts.retention.applySettings();
    var _ = parts.holds.expireOverdue();
  }

  /**
   * Allows the stores of the cluster to prune the versions that the retention no longer keeps,
   * unless they are already allowed to prune that far. Waits for the cluster. Used while this store
   * leads.
   *
   * @param atMost the {@link #oldestRead} of the other stores
   */
  public void raiseSafePoint(long atMost) {
    parts.retention.raiseCutoffs(
        Math.min(parts.registry.oldestReader(), atMost), parts.maintenance.flushed());
  }

  /**
   * The oldest revision that is being read, or the newest revision of the store if that is lower.
   * Thread-safe.
   */
  public long oldestRead() {
    long newest = parts.watermarks.visible(); // first: a reader that comes later has at least this
    return Math.min(newest, parts.registry.oldestReader());
  }

  /**
   * Returns when the record with an applied {@code revision} was ordered, in ms since 1970, or 0 if
   * that time is pruned. All stores with the same history return the same time. Thread-safe.
   */
  public long timeMsOf(long revision) {
    parts.state.requireNotClosed();
    return parts.times.exactTimeMsOf(revision);
  }

  /** The position that {@link #storePosition} noted last, or null. */
  public byte @Nullable [] position() {
    return parts.meta.position();
  }

  /**
   * Stores the position of this store in the Raft log, on stable storage. Every copy of the store
   * includes the position. The store must have flushed everything before the position. Thread-safe.
   */
  public void storePosition(byte[] position) {
    parts.meta.writePosition(position);
  }

  /** Deletes the position, on stable storage, because the store is no longer part of a cluster. */
  public void deletePosition() {
    parts.meta.writePosition(null);
  }
}
