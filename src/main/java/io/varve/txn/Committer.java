package io.varve.txn;

import io.varve.admission.WriteAdmission;
import io.varve.commit.CommitCallbacks;
import io.varve.commit.CommitPipeline;
import io.varve.commit.CommitTicket;
import io.varve.log.WriteSet;
import io.varve.memtable.PreparedWrites;
import io.varve.model.Durability;
import io.varve.model.IdempotencyRecord;
import io.varve.model.KeyRange;
import io.varve.model.MirrorErrors;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.model.TransactionErrors;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.schema.Expiry;
import io.varve.txn.Reservations.Reservation;
import io.varve.txn.conflict.Conflict;
import io.varve.txn.conflict.HotKeys;
import io.varve.txn.event.CommitPhase;
import io.varve.txn.event.PhaseTimes;
import io.varve.txn.event.TransactionListener;
import io.varve.txn.options.TransactionOptions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides which transactions may commit, and commits them. Thread-safe. */
final class Committer implements AutoCloseable {
  /*
   *   wait until writes are admitted, and for the turn of a large commit (see LargeCommitLimiter)
   *   check against everything ordered so far          (no lock)
   *   CommitPipeline: lock; check against what came since; order; hand to the log; unlock
   *     if its keys are reserved: unlock, wait, and lock again (see Reservations)
   *   wait until it is visible
   */
  private static final long NOTE_SYNCED_MS = 1000;

  private final MvccStore store;
  private final CommitPipeline commits;
  private final ConflictDetector detector;
  private final TransactionSettings settings;
  private final WriteAdmission admission;
  private final LongSupplier nanoTime;
  private final TransactionListener listener;
  private final LargeCommitLimiter large;
  private final MirroredRanges mirrored;
  private final ReadClock readClock;
  private final Reservations reservations;
  private final HotKeys frequentConflicts;
  private final HighestKeyCache highestKeys = new HighestKeyCache();
  private final ScheduledExecutorService timer = timer("varve-log-sync");
  private final ScheduledExecutorService watch = timer("varve-commit-watch");

  /** The error for commits that arrive after closing has begun; null before. */
  private volatile @Nullable Supplier<StoreException> refusal;

  Committer(
      MvccStore store,
      TransactionSettings settings,
      WriteAdmission admission,
      LongSupplier nanoTime,
      TransactionListener listener) {
    this.store = store;
    this.commits = store.commits();
    this.detector = new ConflictDetector(commits);
    this.settings = settings;
    this.admission = admission;
    this.nanoTime = nanoTime;
    this.listener = new FailSafeListener(listener);
    this.large = new LargeCommitLimiter(settings.stallTimeout());
    this.mirrored = new MirroredRanges(store);
    this.readClock = new ReadClock(store.clock(), settings.commitTimeout());
    this.reservations = new Reservations(readClock, settings.stallTimeout());
    this.frequentConflicts = new HotKeys(nanoTime);
  }

  Reservations reservations() {
    return reservations;
  }

  ReadClock readClock() {
    return readClock;
  }

  HotKeys frequentConflicts() {
    return frequentConflicts;
  }

  Mirrors mirrors() {
    return new Mirrors(store, this, mirrored, settings.limits());
  }

  private static ScheduledExecutorService timer(String name) {
    return Executors.newSingleThreadScheduledExecutor(
        Thread.ofPlatform().name(name).daemon().factory());
  }

  void start() {
    if (store.durability() == Durability.SYNC_ON_INTERVAL) {
      every(settings.syncInterval().toMillis(), store::syncLog);
    }
    every(NOTE_SYNCED_MS, store::recordSyncedRevision);
    // On a timer of its own: the sync may hang for as long as the disk does.
    long roundNanos =
        Math.max(1, settings.commitTimeout().toNanos() / CommitPipeline.ROUNDS_TO_WAIT);
    var _ =
        watch.scheduleAtFixedRate(commits::endRound, roundNanos, roundNanos, TimeUnit.NANOSECONDS);
  }

  /** Runs {@code work} periodically until it throws; the store refuses writes from then on. */
  private void every(long periodMs, Runnable work) {
    var _ = timer.scheduleWithFixedDelay(work, periodMs, periodMs, TimeUnit.MILLISECONDS);
  }

  /**
   * Commits {@code changes}: the writes of {@code buffer} that change something, at least one.
   * {@code snapshot} is the state that the transaction read. The outcomes are kept if and only if
   * it commits. Fills in {@code phases}, and releases {@code reservation} once the commit is
   * ordered.
   */
  CommitResult commit(
      TransactionBuffer buffer,
      WriteSet changes,
      Snapshot snapshot,
      TransactionOptions options,
      List<IdempotencyRecord> outcomes,
      PhaseTimes phases,
      @Nullable Reservation reservation) {
    admission.requireUnreserved(changes);
    awaitRoom(changes);
    GeneratedKeys generated =
        changes.appended().isEmpty()
            ? null
            : new GeneratedKeys(
                buffer.pendingKeys(), changes, snapshot, highestKeys, options.id() != null);
    long read = snapshot.revision().value();
    Attempt attempt = new Attempt(buffer, changes, read, phases, enterIfLarge(changes));
    attempt.generated = generated;
    attempt.reservation = reservation;
    phases.end(CommitPhase.ADMIT);
    CommitTicket ticket = null;
    try {
      attempt.check();
      if (attempt.conflicts.isEmpty()) {
        PreparedWrites writes = commits.prepare(changes, outcomes);
        phases.end(CommitPhase.VALIDATE);
        ticket = order(options.id(), options.label(), writes, attempt);
      }
    } finally {
      attempt.leaveUnlessOrdered(ticket);
    }
    if (ticket == null) {
      return new CommitResult.Conflicted(attempt.conflicts);
    }
    if (reservation != null) {
      reservation.close();
    }
    phases.end(CommitPhase.APPLY);
    Revision revision = finish(ticket);
    attempt.noteTimes();
    return new CommitResult.Committed(
        revision, true, generated == null ? List.of() : generated.keys());
  }

  /**
   * One commit attempt: its conflicts, its times, and whether it holds the turn of a large commit.
   */
  private final class Attempt implements CommitCallbacks {
    private final @Nullable TransactionBuffer buffer;
    private final WriteSet writes;
    private final long snapshot;
    private final PhaseTimes phases;

    /**
     * Whether it holds the turn of large commits. Once it is ordered, only {@link #settled} uses
     * this.
     */
    private boolean hasTurn;

    /** The priority of its transaction, or null. */
    private @Nullable Reservation reservation;

    /** The reservation for which the last check refused it, or null. */
    private @Nullable Reservation blocker;

    /** How long it has waited for reservations. */
    private long waitedNanos;

    /** All commits up to this revision were checked for conflicts. */
    private long checked;

    private List<Conflict> conflicts = List.of();

    /**
     * The mirror that commits, or null; {@link #isCurrent} checks that its position is unchanged.
     */
    private @Nullable String owner;

    private BooleanSupplier isCurrent = () -> true;

    /** Null unless the commit generates keys. */
    private @Nullable GeneratedKeys generated;

    /** Set under the commit lock if the commit depends on a key that expires. */
    private volatile ReadClock.@Nullable Limit readTimeLimit;

    /** When the record was logged; 0 if not timed. Read once the ticket is settled. */
    private long loggedNanos;

    /** {@code buffer} is null for writes that do not depend on reads. */
    Attempt(
        @Nullable TransactionBuffer buffer,
        WriteSet writes,
        long snapshot,
        PhaseTimes phases,
        boolean hasTurn) {
      this.buffer = buffer;
      this.writes = writes;
      this.snapshot = snapshot;
      this.phases = phases;
      this.hasTurn = hasTurn;
      this.checked = snapshot;
    }

    void check() {
      long ordered = commits.lastOrdered();
      GeneratedKeys keys = generated;
      if (keys != null) { // first: the detector then tells whether the memtables had all commits
        commits
            .memTables()
            .forEachAfter(
                checked,
                logged -> {
                  keys.note(logged.writes());
                  return true;
                });
      }
      if (buffer != null) {
        conflicts = detector.find(buffer, snapshot, checked);
      }
      checked = Math.max(checked, ordered);
    }

    @Override
    public boolean mayBeOrdered() {
      phases.end(CommitPhase.QUEUE);
      requireNotClosing();
      mirrored.requireFree(writes, owner);
      check();
      if (!conflicts.isEmpty()) {
        return false;
      }
      blocker = nanosToWait() > 0 ? reservations.blocking(writes, reservation) : null;
      return blocker == null && precedesExpiries() && isCurrent.getAsBoolean();
    }

    private long nanosToWait() {
      return settings.stallTimeout().toNanos() - waitedNanos;
    }

    /** Waits for the reservation that kept it from being ordered; returns false if none did. */
    boolean awaitBlocker() throws InterruptedException {
      Reservation other = blocker;
      if (other == null) {
        return false;
      }
      blocker = null;
      leave(); // the other transaction may need the turn
      long startNanos = System.nanoTime();
      other.await(nanosToWait());
      waitedNanos += System.nanoTime() - startNanos;
      hasTurn = enterIfLarge(writes);
      return true;
    }

    private boolean precedesExpiries() {
      Expiry first = buffer == null ? null : buffer.firstExpiry();
      if (first == null) {
        return true;
      }
      readTimeLimit = readClock.keepBefore(first.atMs(), commits.lastOrdered());
      if (readTimeLimit == null) {
        conflicts = List.of(Conflict.with(first, snapshot));
      }
      return conflicts.isEmpty();
    }

    @Override
    public PreparedWrites complete(PreparedWrites prepared, long revision) {
      PreparedWrites complete =
          generated == null ? prepared : generated.complete(prepared, revision);
      highestKeys.note(complete.writes());
      return complete;
    }

    @Override
    public void settled() {
      if (phases.isTimed()) {
        loggedNanos = nanoTime.getAsLong();
      }
      leave();
    }

    void leaveUnlessOrdered(@Nullable CommitTicket ticket) {
      if (ticket == null) {
        leave();
      }
    }

    private void leave() {
      ReadClock.Limit limit = readTimeLimit;
      if (limit != null) {
        readClock.release(limit);
      }
      if (hasTurn) {
        hasTurn = false;
        large.leave();
      }
    }

    /** Records the times of the phases after the commit was ordered. */
    void noteTimes() {
      phases.endAt(CommitPhase.WAL, loggedNanos);
      phases.end(CommitPhase.PUBLISH);
    }
  }

  /** Waits for a turn if the commit is large; returns whether it is. */
  private boolean enterIfLarge(WriteSet writes) {
    if (!LargeCommitLimiter.isLarge(writes)) {
      return false;
    }
    return interruptibly(
        () -> {
          large.enter();
          return true;
        });
  }

  /** The conflicts of a transaction that changes nothing; its writes and reads are checked. */
  List<Conflict> conflicts(TransactionBuffer buffer, long snapshot) {
    return detector.find(buffer, snapshot, snapshot);
  }

  /**
   * Keeps the outcomes of a transaction that wrote nothing, in a commit of their own. When this
   * returns, everything that the transaction read is visible, since it was ordered earlier.
   */
  void keep(TransactionOptions options, List<IdempotencyRecord> outcomes) {
    var _ = begin(options.id(), options.label(), WriteSet.NONE, outcomes, null, () -> true).get();
  }

  /**
   * Orders writes that do not depend on reads and overwrite existing values. The supplier returned
   * waits until they are committed.
   */
  Supplier<Revision> beginBlind(WriteSet writes, @Nullable String label) {
    return begin(null, label, writes, List.of(), null, () -> true);
  }

  /**
   * Orders the commit of a mirror; the supplier returned waits until it is visible. Throws
   * TRANSACTION_CONFLICT unless {@code isCurrent} holds, which is checked under the commit lock.
   *
   * @param owner the name of the mirror; null to write outcomes only
   */
  Supplier<Revision> beginOwned(
      @Nullable String owner,
      BooleanSupplier isCurrent,
      WriteSet writes,
      List<IdempotencyRecord> outcomes,
      @Nullable String label) {
    return begin(null, label, writes, outcomes, owner, isCurrent);
  }

  /**
   * Orders the writes of a {@link OwnedRangeTransaction}, the only ones that may touch reserved
   * keys. The supplier returned waits until they are visible. Throws TRANSACTION_CONFLICT if {@code
   * range} has changed since {@code snapshot}.
   */
  Supplier<Revision> beginUpdate(KeyRange range, long snapshot, WriteSet writes, String label) {
    awaitRoom(writes);
    TransactionBuffer reads = new TransactionBuffer(settings.limits(), true);
    reads.read(range);
    PreparedWrites prepared = commits.prepare(writes, List.of());
    Attempt attempt = new Attempt(reads, writes, snapshot, PhaseTimes.NONE, enterIfLarge(writes));
    CommitTicket ticket = null;
    try {
      attempt.check();
      if (attempt.conflicts.isEmpty()) {
        ticket = order(null, label, prepared, attempt);
      }
    } finally {
      attempt.leaveUnlessOrdered(ticket);
    }
    if (ticket == null) {
      throw TransactionErrors.conflict(
          attempt.conflicts.getFirst().describe(), Map.of("conflicts", attempt.conflicts));
    }
    CommitTicket ordered = ticket;
    return () -> finish(ordered);
  }

  private Supplier<Revision> begin(
      @Nullable String id,
      @Nullable String label,
      WriteSet writes,
      List<IdempotencyRecord> outcomes,
      @Nullable String owner,
      BooleanSupplier isCurrent) {
    admission.requireUnreserved(writes);
    awaitRoom(writes);
    PreparedWrites prepared = commits.prepare(writes, outcomes);
    Attempt attempt = new Attempt(null, writes, 0, PhaseTimes.NONE, enterIfLarge(writes));
    attempt.owner = owner;
    attempt.isCurrent = isCurrent;
    CommitTicket ticket = null;
    try {
      ticket = order(id, label, prepared, attempt);
    } finally {
      attempt.leaveUnlessOrdered(ticket);
    }
    if (ticket == null) {
      throw owner == null
          ? StoreErrors.internal("commit writes that conflict with nothing", null)
          : MirrorErrors.superseded(owner);
    }
    CommitTicket ordered = ticket;
    return () -> finish(ordered);
  }

  private @Nullable CommitTicket order(
      @Nullable String id, @Nullable String label, PreparedWrites writes, Attempt attempt) {
    return interruptibly(
        () -> {
          CommitTicket ticket;
          do {
            ticket = commits.commit(id, label, writes, attempt, settings.commitTimeout());
          } while (ticket == null && attempt.awaitBlocker());
          return ticket;
        });
  }

  interface Interruptible<T extends @Nullable Object> {
    T run() throws InterruptedException;
  }

  /** Runs {@code work}. Throws SHUTTING_DOWN if the thread is interrupted. */
  static <T extends @Nullable Object> T interruptibly(Interruptible<T> work) {
    try {
      return work.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    }
  }

  private Revision finish(CommitTicket ticket) {
    if (!ticket.await()) {
      throw TransactionErrors.unknownOutcome(ticket.cause());
    }
    store.afterVisible();
    return new Revision(ticket.logged().revision());
  }

  /**
   * Waits for admission and for room in a memtable. Comes first: in a read-only store there will
   * never be room, and conflicts mean nothing.
   */
  private void awaitRoom(WriteSet writes) {
    requireNotClosing();
    admission.admit(writes); // first: a full disk explains a failed store better
    requireOpen();
    interruptibly(
        () -> {
          commits.awaitCapacity(settings.stallTimeout());
          return true;
        });
  }

  /** Throws if no write could be committed now. */
  void requireAdmitted() {
    requireNotClosing();
    admission.admit(WriteSet.NONE);
    requireOpen();
  }

  private void requireNotClosing() {
    Supplier<StoreException> refuse = refusal;
    if (refuse != null) {
      throw refuse.get();
    }
  }

  private void requireOpen() {
    requireNotClosing();
    commits.requireWritable();
  }

  TransactionListener listener() {
    return listener;
  }

  /** Refuses new commits and waits for the ordered ones. */
  @Override
  public void close() {
    close(StoreErrors::shuttingDown);
  }

  /** Closes for a successor; commits that arrive too late fail with {@code reason}. */
  void closeToBeReplaced(String reason) {
    close(() -> StoreErrors.unavailable(reason));
  }

  private void close(Supplier<StoreException> refuse) {
    refusal = refuse;
    try {
      commits.awaitSettled();
    } finally {
      watch.close();
      timer.close();
    }
  }
}
