package io.varve.commit;

import io.varve.log.AppendCallback;
import io.varve.log.CommitLog;
import io.varve.log.LogRecord;
import io.varve.log.SortedWrites;
import io.varve.log.WriteSet;
import io.varve.log.codec.LogRecordCodec;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTableLimits;
import io.varve.memtable.MemTables;
import io.varve.memtable.PreparedWrites;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Invariant;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.LimitErrors;
import io.varve.model.history.Attribution;
import io.varve.model.history.Provenance;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Orders commits, appends them to the log, and makes them visible. Thread-safe. */
public final class CommitPipeline {
  /*
   * A commit passes three points, and all commits pass each of them in the same order:
   *
   *   ordered   it has a revision and is in a memtable, where the checks of later commits see it
   *   logged    its record is as durable as the settings promise
   *   visible   readers see it
   *
   * A commit is ordered and handed to the log under the commit lock. A log that writes without a
   * sync, or that writes later, calls back before the append returns, and the commit is visible
   * when the lock is free again. A log that syncs calls back from a thread of its own, with one
   * write and one sync for all queued records (group commit).
   *
   * The visible commits are therefore a prefix of the ordered commits, and the commits that survive
   * a crash are a prefix too. Two commits to one key may be in one batch: the second is checked
   * against the first, which is in a memtable although it is not logged yet.
   *
   * A failed write or sync is never tried again: the kernel may have dropped the pages and would
   * report success although the data is lost. The store becomes read-only, and all waiting callers
   * are told that the outcome is unknown.
   *
   * Overdue commits are found from outside, in rounds, and not by a timer for each: setting and
   * canceling timers takes a good part of what an HTTP request costs.
   */

  /**
   * A commit is overdue once more than this number of rounds of the commit monitor have ended since
   * the commit was ordered.
   */
  public static final int ROUNDS_TO_WAIT = 8;

  /** The most bytes that a record takes in addition to its keys, values and idempotency records. */
  private static final int RECORD_BYTES = 256;

  /**
   * An upper bound on the bytes of a record that changes metadata. The longest part of such a
   * record is the label of a hold.
   */
  private static final int STATE_RECORD_BYTES = 4096;

  /** The most bytes that the lengths of a key or a range take in a record. */
  private static final int WRITE_BYTES = 10;

  /**
   * How often a thread spins for the commit lock. The spins take a few microseconds, which is as
   * long as a small commit holds the lock; parking the thread would cost more.
   */
  private static final int MAX_SPINS = 200;

  private final ReentrantLock lock;
  private final MemTables memTables;
  private final MemTableLimits limits;
  private final RevisionAllocator revisions;
  private final CommitLog log;
  private final Watermarks watermarks;
  private final StoreStateMachine state;
  private final CommitObserver observer;
  private final Waiters stall = new Waiters();

  /** The commits that are ordered but have neither become visible nor failed, in commit order. */
  private final Queue<CommitTicket> pending = new ConcurrentLinkedQueue<>();

  /** Rounds of the commit monitor that have ended. Written by one thread. */
  private volatile long round;

  /**
   * How often the active memtable had been frozen when a flush was last requested. Guarded by the
   * commit lock.
   */
  private long flushAskedAt = -1;

  /**
   * Creates a pipeline. {@code lock} is the commit lock, which {@code memTables} and {@code
   * revisions} share.
   */
  public CommitPipeline(
      ReentrantLock lock,
      MemTables memTables,
      MemTableLimits limits,
      RevisionAllocator revisions,
      CommitLog log,
      Watermarks watermarks,
      StoreStateMachine state,
      CommitObserver observer) {
    this.lock = lock;
    this.memTables = memTables;
    this.limits = limits;
    this.revisions = revisions;
    this.log = log;
    this.watermarks = watermarks;
    this.state = state;
    this.observer = observer;
  }

  /** The recent commits, for conflict checks. */
  public MemTables memTables() {
    return memTables;
  }

  /** The revision of the newest ordered commit, which may not be visible yet. */
  public long lastOrdered() {
    return revisions.lastCommitted();
  }

  /**
   * Gives every later record a revision above {@code revision}. Throws the same errors as a write.
   */
  public void skipRevisionsUpTo(long revision) {
    lock.lock();
    try {
      state.requireWritable();
      revisions.skipUpTo(revision);
    } finally {
      lock.unlock();
    }
  }

  /** Refuses writes to a store that is closed or read-only. */
  public void requireWritable() {
    state.requireWritable();
  }

  /**
   * Waits while unflushed data is at its bound. Throws WRITE_STALL after {@code timeout}, and
   * refuses writes as {@link #requireWritable} does.
   */
  public void awaitCapacity(WriteSet writes, Duration timeout) throws InterruptedException {
    state.requireWritable();
    // Once writes are refused, nothing frees capacity: waiting writers are let through, to be
    // refused.
    boolean hasCapacity =
        stall.await(
            () ->
                memTables.view().hasRoom(writes.writes() instanceof SortedWrites, limits)
                    || !state.isOpen(),
            timeout);
    state.requireWritable();
    if (!hasCapacity) {
      observer.flushNeeded();
      throw LimitErrors.writeStall(memTables.view().bytes(), limits.maxBytes(), timeout.toMillis());
    }
  }

  /**
   * Prepares writes for {@link #commit}, as far as that can be done before they have a revision.
   * The idempotency records are stored if and only if the writes are; either may be empty.
   */
  public PreparedWrites prepare(WriteSet changes, List<IdempotencyRecord> records) {
    return PreparedWrites.of(changes, records, limits.largeCommit());
  }

  /**
   * Gives a transaction its place in the order and hands it to the log. Returns the ticket with
   * which the caller waits for the commit, or null if {@code attempt} refuses. Throws WRITE_STALL
   * if the commit lock or capacity in the log is not available within {@code timeout}, and
   * TRANSACTION_TOO_LARGE if the log cannot take so large a record.
   */
  public @Nullable CommitTicket commit(
      Provenance provenance, PreparedWrites writes, CommitCallbacks attempt, Duration timeout)
      throws InterruptedException {
    long bytes = logBytes(writes) + Attribution.estimateBytes(provenance.attribution());
    if (bytes < LargeCommitLimiter.MIN_BYTES) {
      return commit(provenance, writes, attempt, bytes, timeout);
    }
    log.requireFits(writes.writes(), bytes - LogRecordCodec.operationsSize(writes.writes()));
    CommitTicket ticket = null;
    try {
      if (writes.changes().pending().isEmpty()) { // else the writes depend on the order
        log.sendAhead(writes.writes(), timeout);
      }
      ticket = commit(provenance, writes, attempt, bytes, timeout);
      return ticket;
    } finally {
      if (ticket == null) {
        log.withdraw(writes.writes());
      }
    }
  }

  private @Nullable CommitTicket commit(
      Provenance provenance,
      PreparedWrites writes,
      CommitCallbacks attempt,
      long bytes,
      Duration timeout)
      throws InterruptedException {
    lockWithLogCapacity(bytes, timeout);
    try {
      if (!attempt.mayBeOrdered()) {
        return null;
      }
      PreparedWrites complete = attempt.complete(writes, revisions.lastAssigned() + 1);
      try {
        return append(revisions.next(provenance, complete), attempt);
      } catch (RuntimeException | Error e) {
        // The memtables may hold what the log never gets: nothing may become visible above it.
        becomeReadOnly("Applying a commit failed.", e);
        throw e;
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Orders a change of metadata, and hands the change to the log. Throws the same errors as {@link
   * #commit}. After an error, nothing has changed, unless the store has failed.
   */
  public CommitTicket order(MetadataChange change, Duration timeout) throws InterruptedException {
    lockWithLogCapacity(STATE_RECORD_BYTES + change.extraBytes(), timeout);
    try {
      return append(revisions.next(change), CommitCallbacks.BLIND);
    } catch (RuntimeException | Error e) {
      becomeReadOnly("Applying a metadata change failed.", e);
      throw e;
    } finally {
      lock.unlock();
    }
  }

  private static long logBytes(PreparedWrites prepared) {
    long bytes =
        RECORD_BYTES
            + (long) LogRecordCodec.operationsSize(prepared.writes())
            + LogRecordCodec.operationsSize(prepared.coordinationRows());
    for (KeyRange range : prepared.deletedRanges()) {
      bytes += WRITE_BYTES + MemTable.estimateBytes(range);
    }
    for (IdempotencyRecord record : prepared.idempotencyRecords()) {
      bytes += record.estimateBytes();
    }
    for (Key pending : prepared.changes().pending()) {
      bytes +=
          WRITE_BYTES + pending.length(); // the final key may be stored in an idempotency record
    }
    return bytes;
  }

  /** Takes the commit lock at a moment when the log has capacity for {@code bytes}. */
  private void lockWithLogCapacity(long bytes, Duration timeout) throws InterruptedException {
    boolean hasCapacity = false;
    while (!hasCapacity) {
      if (!stall.await(() -> log.hasCapacity(bytes) || !state.isOpen(), timeout)) {
        throw LimitErrors.logStall(timeout.toMillis());
      }
      // The lock holder writes to the log, which may take as long as the disk does.
      if (!spinForLock() && !lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        throw LimitErrors.logStall(timeout.toMillis());
      }
      try {
        state.requireWritable();
        hasCapacity = log.hasCapacity(bytes);
      } finally {
        if (!hasCapacity) {
          lock.unlock();
        }
      }
    }
  }

  /**
   * Tries to take the commit lock without parking, unless other threads are already parked on the
   * lock.
   */
  private boolean spinForLock() {
    for (int i = 0; i < MAX_SPINS && lock.isLocked() && !lock.hasQueuedThreads(); i++) {
      Thread.onSpinWait();
    }
    return lock.tryLock();
  }

  private CommitTicket append(LogRecord logged, CommitCallbacks attempt) {
    memTables.apply(logged);
    observer.ordered(logged);
    revisions.committed(logged);
    requestFlushIfDue();
    CommitTicket ticket = new CommitTicket(logged, round, attempt);
    pending.add(ticket);
    log.append(List.of(logged), new LogCompletion(ticket));
    return ticket;
  }

  private void requestFlushIfDue() {
    if (flushAskedAt != memTables.freezes() && memTables.needsFlush(limits)) {
      flushAskedAt = memTables.freezes();
      observer.flushNeeded();
    }
  }

  /** Asks for a flush, whatever the size of the memtables. */
  public void requestFlush() {
    observer.flushNeeded();
  }

  /** Asks for a flush if the records applied from a leader make one due. */
  public void afterApply() {
    lock.lock();
    try {
      requestFlushIfDue();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Completes a commit when the log has stored the commit or has failed. Called for one commit at a
   * time, in commit order.
   */
  private final class LogCompletion implements AppendCallback {
    private final CommitTicket ticket;

    LogCompletion(CommitTicket ticket) {
      this.ticket = ticket;
    }

    @Override
    public void done(long durableUpTo) {
      watermarks.markDurable(durableUpTo);
      watermarks.publish(ticket.logged().revision());
      leave();
      ticket.complete();
    }

    @Override
    public void failed(Throwable cause) {
      try {
        becomeReadOnly("Writing the log failed.", cause);
      } catch (RuntimeException | Error e) {
        cause.addSuppressed(e); // whatever an observer does: callers must hear of it
      }
      leave();
      ticket.fail(cause);
    }

    private void leave() {
      CommitTicket first = pending.remove();
      Invariant.check(first == ticket, "commits must complete in revision order");
    }
  }

  /**
   * Returns the number of commits that are ordered but have neither become visible nor failed.
   * Takes time linear in that number.
   */
  public int pending() {
    return pending.size();
  }

  /**
   * Ends a round of the commit monitor, and gives up on overdue commits. Called by one thread at a
   * time.
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
  public void endRound() {
    round++;
    for (CommitTicket ticket : pending) {
      if (isOverdue(ticket)) {
        ticket.giveUp();
      }
    }
  }

  /** Tells all callers that still wait for the log that their outcome is unknown. */
  public void giveUp() {
    pending.forEach(CommitTicket::giveUp);
  }

  private boolean isOverdue(CommitTicket ticket) {
    return round - ticket.orderedInRound() > ROUNDS_TO_WAIT;
  }

  /**
   * Whether the oldest ordered commit has waited for the log for longer than the commit timeout.
   */
  public boolean isStuck() {
    CommitTicket first = pending.peek();
    return first != null && isOverdue(first);
  }

  /**
   * Refuses all further writes, because the content of the store is uncertain. Only reopening the
   * store, which {@code io.varve.store.StoreManager} does, allows writes again.
   */
  public void becomeReadOnly(String reason, Throwable cause) {
    if (state.failed(reason)) {
      stop();
      observer.failed(reason, cause);
    }
  }

  /**
   * Waits until all ordered commits are visible, or the store fails. An interrupt does not end the
   * wait. To be called when no more commits are ordered.
   */
  public void awaitSettled() {
    long last;
    lock.lock(); // a commit that is being ordered counts
    try {
      last = revisions.lastCommitted();
    } finally {
      lock.unlock();
    }
    boolean interrupted = false;
    while (watermarks.visible() < last && state.isOpen()) {
      try {
        var _ = watermarks.await(last, Duration.ofSeconds(1));
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends all waits: nothing more will become visible, and no capacity will be freed. */
  public void stop() {
    watermarks.stop();
    stall.signal();
  }

  /** To be called after a flush, and when the log has freed capacity. */
  public void signalCapacity() {
    stall.signal();
  }
}
