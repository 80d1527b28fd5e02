package io.varve.commit;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.memtable.PreparedWrites;
import io.varve.model.Invariant;
import io.varve.model.Revision;
import io.varve.model.history.Provenance;
import java.time.InstantSource;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;

/** Assigns revisions, which rise, and commit times, which never fall. */
public final class RevisionAllocator {
  /*
   * A revision is assigned only up to a ceiling that was written and synced before. So a start
   * after a crash can continue above every revision that a client may have seen. Blocks are large:
   * one synced write in a million commits, done right here under the commit lock.
   */
  private static final long CLOCK_STEP_MS = 1000;

  private final ReentrantLock commitLock;
  private final LongConsumer reservation;
  private final InstantSource clock;
  private final long block;

  /** The highest revision assigned. Written under the commit lock, read without it. */
  private volatile long lastAssigned;

  /** The newest commit that is in a memtable. Written under the commit lock, read without it. */
  private volatile long lastCommitted;

  /** The highest reserved revision. Guarded by the commit lock, as is the next field. */
  private long ceiling;

  private long lastTimeMs;

  /** Written under the commit lock, read without it. */
  private volatile long clockStepsBack;

  /**
   * Assigns revisions above the revisions that were passed to {@link #startAt}.
   *
   * @param reservation reserves revisions up to the given revision, and returns once the
   *     reservation is durable
   * @param block how many revisions are reserved at a time
   */
  public RevisionAllocator(
      ReentrantLock commitLock, LongConsumer reservation, InstantSource clock, long block) {
    this.commitLock = commitLock;
    this.reservation = reservation;
    this.clock = clock;
    this.block = block;
  }

  /** Continues above {@code handedOut}. {@code lastCommit} is the revision of the last commit. */
  public void startAt(long handedOut, long lastCommit, long lastCommitTimeMs) {
    commitLock.lock();
    try {
      Invariant.check(
          handedOut >= lastCommit,
          "the last assigned revision must not be below the last commit",
          handedOut,
          lastCommit);
      lastAssigned = handedOut;
      lastCommitted = lastCommit;
      lastTimeMs = lastCommitTimeMs;
      ceiling = handedOut;
    } finally {
      commitLock.unlock();
    }
  }

  /**
   * Skips the revisions up to {@code revision}. The next assignment reserves a new block of
   * revisions above {@code revision}.
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer at a time
  void skipUpTo(long revision) {
    Invariant.check(
        commitLock.isHeldByCurrentThread(), "skipping revisions requires the commit lock");
    lastAssigned = Math.max(lastAssigned, revision);
  }

  /** Creates the next commit in order; {@link #committed} must follow. */
  Commit next(Provenance provenance, PreparedWrites prepared) {
    advance();
    return new Commit(
        lastAssigned,
        lastCommitted,
        lastTimeMs,
        provenance,
        prepared.idempotencyRecords(),
        prepared.deletedRanges(),
        prepared.writes(),
        prepared.coordinationRows());
  }

  /** Creates the next record in order, for a change of something other than keys. */
  LogRecord next(MetadataChange change) {
    advance();
    return change.at(lastAssigned, lastCommitted, lastTimeMs);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer at a time
  private void advance() {
    Invariant.check(
        commitLock.isHeldByCurrentThread(), "assigning a revision requires the commit lock");
    long revision = lastAssigned + 1;
    if (revision > ceiling) {
      long raised = Math.min(lastAssigned + block, Revision.MAX_VALUE);
      Invariant.check(
          raised >= revision,
          "the next revision must not exceed the largest possible one",
          raised,
          revision);
      reservation.accept(raised);
      ceiling = raised;
    }
    lastAssigned = revision;
    long now = clock.millis();
    if (now < lastTimeMs - CLOCK_STEP_MS) {
      clockStepsBack++;
    }
    lastTimeMs = Math.max(lastTimeMs, now);
  }

  /** Notes that a record is in a memtable, where later transactions may build on it. */
  void committed(LogRecord logged) {
    Invariant.check(
        logged.revision() > lastCommitted,
        "the revisions of commits must increase",
        lastCommitted,
        logged.revision());
    lastCommitted = logged.revision();
  }

  /** The highest revision that was assigned. */
  public long lastAssigned() {
    return lastAssigned;
  }

  /** The newest commit in a memtable, visible or not yet. */
  public long lastCommitted() {
    return lastCommitted;
  }

  /** How often the clock was more than a second behind the time of the last commit. */
  public long clockStepsBack() {
    return clockStepsBack;
  }

  /**
   * Lowers the ceiling on disk to the highest assigned revision, so that a clean stop skips no
   * revision.
   */
  public void close() {
    commitLock.lock();
    try {
      if (ceiling != lastAssigned) {
        reservation.accept(lastAssigned);
        ceiling = lastAssigned;
      }
    } finally {
      commitLock.unlock();
    }
  }
}
