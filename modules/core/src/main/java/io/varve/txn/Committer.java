package io.varve.txn;

import io.varve.backpressure.WriteAdmission;
import io.varve.commit.CommitCallbacks;
import io.varve.commit.CommitPipeline;
import io.varve.commit.CommitTicket;
import io.varve.commit.LargeCommitLimiter;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.memtable.PreparedWrites;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.TransactionErrors;
import io.varve.model.Value;
import io.varve.model.Waits;
import io.varve.model.api.StoreException;
import io.varve.model.history.Provenance;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.expiry.Expiry;
import io.varve.mvcc.read.Snapshot;
import io.varve.txn.KeyReservations.Reservation;
import io.varve.txn.append.GeneratedKeys;
import io.varve.txn.append.HighestKeyCache;
import io.varve.txn.buffer.TransactionBuffer;
import io.varve.txn.conflict.Conflict;
import io.varve.txn.conflict.ConflictDetector;
import io.varve.txn.conflict.ConflictKind;
import io.varve.txn.coordination.CoordinationCommit;
import io.varve.txn.coordination.CoordinationStep;
import io.varve.txn.event.CommitPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides which transactions may commit, and commits them. Thread-safe. */
final class Committer implements AutoCloseable {
  /*
   * Every commit takes these steps, in attempt():
   *
   *   admit     check the owners of ranges; wait until writes are admitted, and for the turn of a
   *             large commit (see LargeCommitLimiter)
   *   prepare   check against everything ordered so far, and prepare the writes; no lock
   *   order     CommitPipeline: lock; check against what came since; order; hand to the log; unlock
   *             if its keys are reserved: unlock, wait, and lock again (see KeyReservations)
   *   wait      until it is visible, when the caller asks for it
   */
  private final MvccStore store;
  private final CommitPipeline commits;
  private final ConflictDetector detector;
  private final TransactionSettings settings;
  private final WriteAdmission admission;
  private final LongSupplier nanoTime;
  private final LargeCommitLimiter large;
  private final RangeOwners owners;
  private final ReadTimeClock readClock;
  private final KeyReservations reservations;
  private final HighestKeyCache highestKeys = new HighestKeyCache();

  /** The error for commits that arrive after closing has begun; null before. */
  private volatile @Nullable Supplier<StoreException> refusal;

  /** Why commits are refused for now, or null. */
  private volatile @Nullable String pauseReason;

  Committer(
      MvccStore store,
      TransactionSettings settings,
      WriteAdmission admission,
      LongSupplier nanoTime) {
    this.store = store;
    this.commits = store.commits();
    this.detector = new ConflictDetector(commits);
    this.settings = settings;
    this.admission = admission;
    this.nanoTime = nanoTime;
    this.large = new LargeCommitLimiter(settings.stallTimeout());
    this.owners = new RangeOwners(store, admission);
    this.readClock = new ReadTimeClock(store.clock(), settings.commitTimeout());
    this.reservations = new KeyReservations(readClock, settings.stallTimeout());
  }

  ReadTimeClock readClock() {
    return readClock;
  }

  KeyReservations reservations() {
    return reservations;
  }

  RangeOwners owners() {
    return owners;
  }

  /** Gives every later commit a revision above {@code revision}. */
  void skipRevisionsUpTo(Revision revision) {
    requireNotClosing();
    commits.skipRevisionsUpTo(revision.value());
  }

  /**
   * Admits, prepares and orders a commit. The caller then waits for it, now or later.
   *
   * @param rows makes its rows of locks and queues, if any, given the receiver of a step that is no
   *     longer possible
   */
  Pending<CommitResult> commit(
      CommitRequest request,
      Function<Consumer<CoordinationStep>, @Nullable CoordinationCommit> rows) {
    return attempt(request, rows);
  }

  /**
   * Orders a commit, or throws TRANSACTION_CONFLICT. The supplier waits until the commit is
   * visible, and one thread at a time may call it.
   */
  Supplier<Revision> order(CommitRequest request) {
    Attempt attempt = attempt(request, _ -> null);
    CommitTicket ticket = attempt.ticket;
    if (ticket == null) {
      throw TransactionErrors.conflict(attempt.conflicts.getFirst().describe(), attempt.conflicts);
    }
    return () -> attempt.awaitVisible(ticket);
  }

  private Attempt attempt(
      CommitRequest request,
      Function<Consumer<CoordinationStep>, @Nullable CoordinationCommit> rows) {
    var attempt = new Attempt(request, rows);
    try {
      attempt.checkOwners();
      admit(request.writes(), attempt.coordination);
      attempt.lookUpPendingWrites();
      // Writes that will hardly conflict are prepared while the previous large commit is logged.
      PreparedWrites prepared = request.isContended() ? null : prepare(request);
      attempt.takeTurnIfLarge();
      request.phases().end(CommitPhase.ADMIT);
      attempt.check();
      if (attempt.conflicts.isEmpty()) {
        prepared = prepared == null ? prepare(request) : prepared;
        request.phases().end(CommitPhase.VALIDATE);
        attempt.order(prepared);
      }
      return attempt;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    } finally {
      if (attempt.ticket == null) {
        attempt.leave();
      }
    }
  }

  /**
   * Commits idempotency records, or rows of locks and queues, without keys, and waits until they
   * are visible.
   */
  void commitAlone(List<IdempotencyRecord> records, @Nullable CoordinationCommit rows) {
    var _ = commit(CommitRequest.blind(WriteSet.NONE, records, Provenance.NONE), _ -> rows).await();
  }

  private PreparedWrites prepare(CommitRequest request) {
    return commits.prepare(request.writes(), request.idempotencyRecords());
  }

  /**
   * One commit attempt: its conflicts, its times, and whether it holds the turn of a large commit.
   */
  private final class Attempt implements CommitCallbacks, Pending<CommitResult> {
    private final CommitRequest request;

    /** Null unless the commit changes a lock or a queue, or is fenced. */
    private final @Nullable CoordinationCommit coordination;

    /** The revision that was read; 0 if the writes depend on no read. */
    private final long snapshot;

    /**
     * Whether this attempt holds the turn that a large commit needs. Once the commit is ordered,
     * only {@link #settled} uses this field.
     */
    private boolean hasTurn;

    /** The reservation because of which the last check refused this attempt, or null. */
    private @Nullable Reservation blocker;

    /** How long this attempt has waited for reservations. */
    private long waitedNanos;

    /** All commits up to this revision were checked for conflicts. */
    private long checked;

    private List<OwnedRange> checkedOwners = List.of();
    private List<Conflict> conflicts = List.of();

    /** Null unless the commit generates keys. */
    private @Nullable GeneratedKeys generated;

    /** The puts of the increments; set under the commit lock. */
    private List<Write> sums = List.of();

    /** Why the increments are impossible, or null. */
    private @Nullable StoreException failedSum;

    /** Set under the commit lock if the commit depends on a key that expires. */
    private volatile ReadTimeClock.@Nullable Limit readTimeLimit;

    /** The ticket of the commit; null unless the commit is ordered. */
    private @Nullable CommitTicket ticket;

    /** When the record was logged; 0 if not timed. Read once the ticket is settled. */
    private long loggedNanos;

    Attempt(
        CommitRequest request,
        Function<Consumer<CoordinationStep>, @Nullable CoordinationCommit> rows) {
      Snapshot read = request.snapshot();
      this.request = request;
      this.snapshot = read == null ? 0 : read.revision().value();
      this.checked = snapshot;
      this.coordination = rows.apply(this::noteLost);
    }

    private void noteLost(CoordinationStep step) {
      Key name = step.name().key();
      conflicts =
          List.of(Conflict.of(name, ConflictKind.LEASE_LOST, snapshot, commits.lastOrdered()));
    }

    void checkOwners() {
      checkedOwners = owners.check(request.writes(), request.owner().name(), checkedOwners);
    }

    void lookUpPendingWrites() {
      if (request.writes().pending().isEmpty()) {
        return;
      }
      TransactionBuffer buffer = Objects.requireNonNull(request.buffer());
      Snapshot read = Objects.requireNonNull(request.snapshot());
      Snapshot stored = read.asOf(Value.NEVER);
      for (Key key : buffer.increments().keySet()) {
        var _ = stored.get(key); // so that the sum finds the key in a cache, under the commit lock
      }
      List<Key> keys = buffer.pendingKeys();
      if (!keys.isEmpty()) {
        generated =
            new GeneratedKeys(
                keys,
                request.writes(),
                read,
                highestKeys,
                request.provenance().transactionId() != null);
      }
    }

    void takeTurnIfLarge() throws InterruptedException {
      if (LargeCommitLimiter.isLarge(request.writes())) {
        large.enter();
        hasTurn = true;
      }
    }

    void order(PreparedWrites prepared) throws InterruptedException {
      do {
        ticket =
            coordination == null
                ? tryOrder(prepared)
                : coordination.order(rows -> tryOrder(prepared.with(rows)));
      } while (ticket == null && awaitBlocker());
      if (failedSum != null) {
        requireVisible(new Revision(checked)); // the error tells of a value that may yet be lost
        throw failedSum;
      }
      if (ticket != null) {
        Reservation reservation = request.reservation();
        if (reservation != null) {
          reservation.close();
        }
        request.phases().end(CommitPhase.APPLY);
      }
    }

    private @Nullable CommitTicket tryOrder(PreparedWrites prepared) throws InterruptedException {
      return commits.commit(request.provenance(), prepared, this, settings.commitTimeout());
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
      TransactionBuffer buffer = request.buffer();
      if (buffer != null) {
        conflicts = detector.find(buffer, snapshot, checked);
      }
      checked = Math.max(checked, ordered);
    }

    @Override
    public boolean mayBeOrdered() {
      request.phases().end(CommitPhase.QUEUE);
      requireNotClosing();
      checkOwners();
      check();
      if (!conflicts.isEmpty()) {
        return false;
      }
      blocker =
          nanosToWait() > 0 ? reservations.blocking(request.writes(), request.reservation()) : null;
      if (blocker != null || !computeSums() || !precedesExpiries()) {
        return false;
      }
      Runnable precondition = request.owner().precondition();
      if (precondition != null) {
        precondition.run();
      }
      return true;
    }

    /**
     * Turns the increments into puts, from the state after all ordered commits, and makes the
     * commit depend on the expiries that they keep. The transaction has not seen the sums, so it is
     * as if it had read and written the keys at its place in the order. The log, followers, mirrors
     * and watchers get only the puts.
     */
    private boolean computeSums() {
      TransactionBuffer buffer = request.buffer();
      if (buffer == null || buffer.increments().isEmpty()) {
        return true;
      }
      try (Snapshot ordered =
          readClock.snapshotNow(store::snapshotOfOrdered).reportingExpiries(buffer::dependOn)) {
        if (ordered.revision().value() < commits.lastOrdered()) {
          throw StoreErrors.unavailable("The store has just stopped accepting writes.");
        }
        sums = new ArrayList<>();
        for (var increment : buffer.increments().entrySet()) {
          Key key = increment.getKey();
          sums.add(new Write(key, DecimalValue.plus(key, ordered.get(key), increment.getValue())));
        }
      } catch (StoreException e) {
        failedSum = e;
      }
      return failedSum == null;
    }

    private long nanosToWait() {
      return settings.stallTimeout().toNanos() - waitedNanos;
    }

    /**
     * Waits for the reservation that prevented this attempt from being ordered. Returns false if no
     * reservation prevented it.
     */
    private boolean awaitBlocker() throws InterruptedException {
      Reservation other = blocker;
      if (other == null) {
        return false;
      }
      blocker = null;
      leave(); // the other transaction may need the turn
      long startNanos = System.nanoTime();
      other.await(nanosToWait());
      waitedNanos += System.nanoTime() - startNanos;
      takeTurnIfLarge();
      return true;
    }

    private boolean precedesExpiries() {
      TransactionBuffer buffer = request.buffer();
      Expiry first = buffer == null ? null : buffer.firstExpiry();
      if (first == null) {
        return true;
      }
      readTimeLimit = readClock.keepBefore(first.atMs(), commits.lastOrdered());
      if (readTimeLimit == null) {
        conflicts =
            List.of(
                Conflict.of(first.key(), ConflictKind.EXPIRED, snapshot, first.revision().value()));
      }
      return conflicts.isEmpty();
    }

    @Override
    public PreparedWrites complete(PreparedWrites prepared, long revision) {
      PreparedWrites complete =
          generated == null ? prepared : generated.complete(prepared, revision);
      complete = sums.isEmpty() ? complete : complete.completedBy(sums);
      highestKeys.note(complete.writes());
      return complete;
    }

    @Override
    public void settled() {
      if (request.phases().isTimed()) {
        loggedNanos = nanoTime.getAsLong();
      }
      leave();
    }

    private void leave() {
      ReadTimeClock.Limit limit = readTimeLimit;
      if (limit != null) {
        readClock.release(limit);
      }
      if (hasTurn) {
        hasTurn = false;
        large.leave();
      }
    }

    @Override
    public CommitResult await() {
      CommitTicket ordered = ticket;
      if (ordered == null) {
        return new CommitResult.Conflicted(conflicts);
      }
      Revision revision = awaitVisible(ordered);
      return new CommitResult.Committed(
          revision, true, generated == null ? List.of() : generated.keys());
    }

    @Override
    public boolean isSettled() {
      return ticket == null || ticket.isSettled();
    }

    @Override
    public void whenSettled(Runnable listener) {
      if (ticket == null) {
        listener.run();
      } else {
        ticket.whenSettled(listener);
      }
    }

    private Revision awaitVisible(CommitTicket ordered) {
      if (!ordered.await()) {
        throw TransactionErrors.unknownOutcome(ordered.cause());
      }
      store.afterVisible();
      request.phases().endAt(CommitPhase.WAL, loggedNanos);
      request.phases().end(CommitPhase.PUBLISH);
      admission.pace(request.writes());
      return new Revision(ordered.logged().revision());
    }
  }

  /** The conflicts of a transaction that changes nothing; its writes and reads are checked. */
  List<Conflict> conflicts(TransactionBuffer buffer, long snapshot) {
    return detector.find(buffer, snapshot, snapshot);
  }

  /** Waits until the commits that a request has read are visible. Throws STORE_UNAVAILABLE. */
  void requireVisible(Revision revision) {
    if (!Waits.interruptibly(() -> store.awaitVisible(revision, settings.commitTimeout()))) {
      throw StoreErrors.unavailable(
          "The commits that this request read are not confirmed by the log yet. Try again later.");
    }
  }

  /**
   * Waits for admission and for capacity in the memtables. This check comes first, because a
   * read-only store will never have capacity, and conflicts are irrelevant in such a store.
   */
  private void admit(WriteSet writes, @Nullable CoordinationCommit coordination)
      throws InterruptedException {
    requireNotClosing();
    // First, because a full disk explains a failed store better.
    admission.admit(
        writes, coordination == null ? WriteAdmission.Coordination.NONE : coordination.demand());
    requireOpen();
    commits.awaitCapacity(writes, settings.stallTimeout());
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
    String paused = pauseReason;
    if (paused != null) {
      throw StoreErrors.unavailable(paused);
    }
  }

  /** Refuses commits with {@code reason} from now on; null admits them again. */
  void pause(@Nullable String reason) {
    pauseReason = reason;
  }

  private void requireOpen() {
    requireNotClosing();
    commits.requireWritable();
  }

  /** Refuses new commits and waits for the commits that are already ordered. */
  @Override
  public void close() {
    close(StoreErrors::shuttingDown);
  }

  /**
   * Closes like {@link #close()}. Commits that arrive afterward fail with the error of {@code
   * refuse}.
   */
  void close(Supplier<StoreException> refuse) {
    refusal = refuse;
    commits.awaitSettled();
  }
}
