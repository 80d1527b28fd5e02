package io.varve.mvcc;

import io.varve.log.LogRecord;
import io.varve.model.Revision;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A store as one of a group of replicas. It follows a leader, whose records it applies, until it is
 * told to lead. A store that has led is opened again before it follows, since it may hold commits
 * that the group never agreed on. Used by one thread at a time unless a method says otherwise.
 */
public final class Replica {
  private final StoreParts parts;
  private final Upkeep upkeep;
  private final CommitApplier applier;

  /** The revision of the record with which this store last raised the floor. */
  private long raisedAt;

  Replica(StoreParts parts, Upkeep upkeep) {
    this.parts = parts;
    this.upkeep = upkeep;
    this.applier = new CommitApplier(parts, () -> {});
  }

  /** The newest revision that this store has applied. Thread-safe. */
  public Revision applied() {
    return new Revision(parts.visibility.visible());
  }

  /**
   * The revision up to which everything is in sorted files, and survives a power failure.
   * Thread-safe.
   */
  public Revision flushed() {
    return new Revision(parts.maintenance.flushed());
  }

  /** Applies records that follow those applied before, and that its log has already. */
  public void apply(List<? extends LogRecord> records) {
    for (LogRecord logged : records) {
      parts.visibility.markDurable(logged.revision());
      applier.apply(logged);
      if (logged instanceof LogRecord.PageTokenSecret) {
        parts.state.forgetSecret();
      }
    }
    if (parts.overlay.view().bytes() >= parts.settings.overlay().maxBytes()) {
      var _ = upkeep.flush();
    } else {
      parts.commits.applied();
    }
  }

  /**
   * Begins to lead, with commits of its own after the last one applied. Returns false if the store
   * does not follow.
   */
  public boolean lead() {
    parts.commitLock.lock();
    try {
      long applied = parts.visibility.visible();
      long handedOut = Math.max(parts.revisions.lastAssigned(), applied);
      parts.revisions.startAt(handedOut, applied, parts.log.log().bounds().lastTimeMs());
      return parts.gate.lead();
    } finally {
      parts.commitLock.unlock();
    }
  }

  /**
   * Puts the retention in force and releases expired holds, as a new leader must. Waits for the
   * group; used while the store leads.
   */
  public void settle() {
    parts.state.putInForce(parts.settings.retention());
    var _ = parts.holds.expireOverdue();
  }

  /**
   * Lets the stores of the group drop what the retention does not keep, if that is more than they
   * may drop already. Waits for the group; used while the store leads.
   *
   * @param atMost the {@link #oldestRead} of the other stores
   */
  public void raiseFloor(long atMost) {
    long now = parts.state.groupFloor();
    long next =
        Math.min(
            parts.maintenance.oldEnough(parts.settings.retention()),
            Math.min(parts.registry.oldestReader(), atMost));
    // The record of the last floor took a revision too, and is no reason for another one.
    boolean isNoOther = next == raisedAt && now == raisedAt - 1;
    if (next > now && !isNoOther) {
      raisedAt = parts.holds.raiseFloor(next);
    }
  }

  /** The oldest revision that is being read, or the newest one if that is older. Thread-safe. */
  public long oldestRead() {
    long newest = parts.visibility.visible(); // first: a reader that comes later has at least this
    return Math.min(newest, parts.registry.oldestReader());
  }

  /** The position that {@link #notePosition} noted last, or null. */
  public byte @Nullable [] position() {
    return parts.meta.position();
  }

  /**
   * Notes the position of this store in the log of the group, on stable storage; every copy of the
   * store includes it. The store must have flushed everything before the position. Thread-safe.
   */
  public void notePosition(byte[] position) {
    parts.meta.writePosition(position);
  }

  /** Forgets the position, on stable storage: the store is no longer the one of a group. */
  public void forgetPosition() {
    parts.meta.forgetPosition();
  }
}
