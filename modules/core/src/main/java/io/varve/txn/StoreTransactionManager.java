package io.varve.txn;

import io.varve.backpressure.WriteAdmission;
import io.varve.model.HistoryErrors;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreErrors;
import io.varve.model.TransactionErrors;
import io.varve.model.Waits;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Attribution;
import io.varve.model.history.ChangePage;
import io.varve.model.history.HistoryEntry;
import io.varve.model.history.Provenance;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.read.SnapshotDiff;
import io.varve.txn.KeyReservations.Reservation;
import io.varve.txn.bulk.AdaptiveBatchChunk;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.txn.bulk.ChunkCommitter;
import io.varve.txn.bulk.StallRetry;
import io.varve.txn.conflict.Conflict;
import io.varve.txn.conflict.ConflictKind;
import io.varve.txn.conflict.HotKeys;
import io.varve.txn.coordination.Coordinator;
import io.varve.txn.event.TransactionListener;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionLimits;
import io.varve.txn.options.TransactionOptions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the transactions of one open store, and is closed together with the store. Thread-safe. */
public final class StoreTransactionManager implements AutoCloseable {
  private static final long FIRST_PAUSE_NANOS = 50_000;

  /** Attempts after which a closure reserves its keys; see {@link KeyReservations}. */
  private static final int ATTEMPTS_WITHOUT_PRIORITY = 3;

  private final MvccStore store;
  private final TransactionSettings settings;
  private final Committer committer;
  private final CommitTimers timers;
  private final TransactionHost host;
  private final MirroredRangeManager mirrors;

  /** The transactions of running closures. Each transaction ends when its closure ends. */
  private final AtomicInteger running = new AtomicInteger();

  /** Open transactions that a caller holds, and may forget to end. */
  private final AtomicInteger held = new AtomicInteger();

  /** The transactions counted by {@link #held}, so that forgotten transactions can be expired. */
  private final Set<Transaction> open = ConcurrentHashMap.newKeySet();

  private StoreTransactionManager(
      MvccStore store,
      TransactionSettings settings,
      LongSupplier nanoTime,
      WriteAdmission admission,
      TransactionListener listener) {
    this.store = store;
    this.settings = settings;
    this.committer = new Committer(store, settings, admission, nanoTime);
    var coordinator =
        new Coordinator(
            store,
            rows -> committer.commitAlone(List.of(), rows),
            settings.commitTimeout(),
            nanoTime);
    var heap =
        new TransactionHeap(
            settings.limits(), () -> store.commits().memTables().view().bytes(), store::freeHeap);
    this.host =
        new TransactionHost(
            settings.limits(),
            nanoTime,
            store,
            committer,
            coordinator,
            new HotKeys(nanoTime),
            heap,
            listener);
    this.mirrors = new MirroredRangeManager(store, committer, settings.limits());
    this.timers = new CommitTimers(store, settings);
  }

  /**
   * Starts transactions over {@code store}, which is closed with the manager. {@code admission}
   * decides which writes are admitted, and {@code listener} is notified of all transactions.
   */
  public static StoreTransactionManager start(
      MvccStore store,
      TransactionSettings settings,
      LongSupplier nanoTime,
      WriteAdmission admission,
      TransactionListener listener) {
    return new StoreTransactionManager(store, settings, nanoTime, admission, listener);
  }

  /** Begins a transaction on the newest visible state. Throws TOO_MANY_TRANSACTIONS. */
  public Transaction begin(TransactionOptions options) {
    return begin(options, ReadPoint.LATEST);
  }

  /**
   * Begins a transaction on any state; on an older state it must be {@code READ_ONLY}. Throws as
   * {@link #read} does, and TOO_MANY_TRANSACTIONS.
   */
  public Transaction begin(TransactionOptions options, ReadPoint point) {
    if (options.isolation() != Isolation.READ_ONLY && !(point instanceof ReadPoint.Latest)) {
      throw StoreErrors.malformed(
          "revision", "Only a READ_ONLY transaction can read the past. Ask for READ_ONLY.");
    }
    Transaction transaction =
        begin(held, options, () -> host.open(point).requireAnyExact(), open::remove);
    open.add(transaction);
    return transaction;
  }

  /**
   * Begins a transaction that counts as one of {@code kind}. Each kind has the full limit, so that
   * forgotten transactions do not block closures.
   */
  private Transaction begin(
      AtomicInteger kind,
      TransactionOptions options,
      Supplier<Snapshot> snapshot,
      Consumer<Transaction> onEnd) {
    int limit = settings.limits().maxActive();
    if (kind.incrementAndGet() > limit) {
      kind.decrementAndGet();
      throw TransactionErrors.tooManyTransactions(limit);
    }
    Consumer<Transaction> leave = _ -> kind.decrementAndGet();
    try {
      return new Transaction(options, snapshot.get(), host, leave.andThen(onEnd));
    } catch (RuntimeException e) {
      kind.decrementAndGet();
      throw e;
    }
  }

  /**
   * Returns the state at {@code revision} without the expired keys that no later commit can have
   * renewed. Throws as a read at that revision does.
   */
  public ReadPoint.AtRevision withoutExpired(Revision revision) {
    try (Snapshot then = store.snapshotEvenIfPruned(revision);
        Snapshot now = host.open(ReadPoint.LATEST)) {
      long timeMs = now.revision().equals(revision) ? Long.MAX_VALUE : then.commitTimeMs();
      return new ReadPoint.AtRevision(revision, Math.min(timeMs, now.readTimeMs()));
    }
  }

  /**
   * Runs {@code work} in a transaction and commits it. After a conflict, {@code work} runs again.
   * The result or exception of {@code work} is passed on only after all commits that it has read
   * are visible. Throws TRANSACTION_CONFLICT when the attempts run out.
   */
  public <T> Executed<T> execute(TransactionOptions options, Function<WriteView, T> work) {
    return execute(options, work, _ -> List.of());
  }

  /**
   * Runs {@code work} like {@link #execute(TransactionOptions, Function)}, and stores the
   * idempotency records of {@code requester} with the commit.
   */
  public <T> Executed<T> execute(
      TransactionOptions options, Function<WriteView, T> work, Requester<T> requester) {
    return submit(options, work, requester).await();
  }

  /** Runs {@code work} like {@link #execute}, but returns as soon as its commit is ordered. */
  public <T> Pending<Executed<T>> submit(
      TransactionOptions options, Function<WriteView, T> work, Requester<T> requester) {
    return submit(options, host::openOrdered, work, requester);
  }

  /**
   * Runs a closure on {@code ordered}, the state after all ordered commits including those that are
   * not visible yet. That is safe because the closure's commit is ordered after those commits. As a
   * result, writers of a contended key need not wait for each other's syncs.
   */
  private <T> Pending<Executed<T>> submit(
      TransactionOptions options,
      Supplier<Snapshot> ordered,
      Function<? super Transaction, T> work,
      Requester<T> requester) {
    Reservation reservation = null;
    try {
      for (int attempt = 1; ; attempt++) {
        try (Transaction transaction = begin(running, options, ordered, _ -> {})) {
          transaction.commitWith(reservation);
          T result = apply(() -> work.apply(transaction), transaction);
          boolean writes = transaction.hasWrites();
          Executed<T> ahead =
              new Executed<>(result, transaction.readRevision(), writes, attempt, List.of());
          Pending<CommitResult> commit =
              transaction.submit(apply(() -> requester.records(ahead), transaction));
          if (!commit.isSettled()) { // so it has no conflict
            return commit.then(late -> executed(ahead, (CommitResult.Committed) late.await()));
          }
          switch (commit.await()) {
            case CommitResult.Committed committed -> {
              release(reservation);
              return Pending.of(executed(ahead, committed));
            }
            case CommitResult.Conflicted(List<Conflict> conflicts) -> {
              if (attempt >= settings.maxAttempts()) {
                throw TransactionErrors.conflict(
                    conflicts.getFirst().describe(), conflicts, attempt);
              } else if (attempt < ATTEMPTS_WITHOUT_PRIORITY) {
                pause(attempt);
              } else {
                reservation = reservation == null ? committer.reservations().create() : reservation;
                reserve(reservation, transaction, conflicts);
              }
            }
          }
        }
      }
    } finally {
      release(reservation);
    }
  }

  private <T> Executed<T> executed(Executed<T> ahead, CommitResult.Committed committed) {
    if (!committed.wrote()) {
      committer.requireVisible(committed.revision());
    }
    return new Executed<>(
        ahead.result(),
        committed.revision(),
        committed.wrote(),
        ahead.attempts(),
        committed.generatedKeys());
  }

  private static void reserve(
      Reservation reservation, Transaction failed, List<Conflict> conflicts) {
    boolean missedAnExpiry = conflicts.getFirst().kind() == ConflictKind.EXPIRED;
    Waits.interruptibly(
        () -> {
          reservation.prepareAttempt(failed.footprint(), missedAnExpiry);
          return true;
        });
  }

  private static void pause(int attempt) {
    LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(FIRST_PAUSE_NANOS << attempt));
  }

  private static void release(@Nullable Reservation reservation) {
    if (reservation != null) {
      reservation.close();
    }
  }

  /** Runs {@code work} like {@link #execute}, but also shows expired keys to {@code work}. */
  <T> Executed<T> executeOnStored(TransactionOptions options, Function<Transaction, T> work) {
    return this.<T>submit(options, store::snapshotOfOrdered, work, _ -> List.of()).await();
  }

  private <T> T apply(Supplier<T> work, Transaction transaction) {
    try {
      return work.get();
    } catch (RuntimeException | Error e) {
      committer.requireVisible(transaction.readRevision());
      throw e;
    }
  }

  /**
   * Waits until a commit above {@code revision} is visible, and returns whether such a commit is
   * visible. Throws {@code SHUTTING_DOWN} if the thread is interrupted.
   */
  public boolean awaitCommitAfter(Revision revision, Duration limit) {
    return Waits.interruptibly(() -> store.awaitVisible(new Revision(revision.value() + 1), limit));
  }

  /**
   * Runs {@code work} on one state. Throws REVISION_IN_FUTURE, REVISION_LOST or REVISION_PRUNED.
   */
  public <T extends @Nullable Object> T read(ReadPoint point, Function<ReadView, T> work) {
    try (Snapshot snapshot = host.open(point)) {
      return work.apply(new SnapshotReadView(snapshot, settings.limits()));
    }
  }

  /**
   * Runs {@code work} on the differences between two states. Throws as {@link #read} does, for both
   * states, and MALFORMED_REQUEST if {@code from} is the later state.
   */
  public <T> T diff(ReadPoint from, ReadPoint to, Function<SnapshotDiff, T> work) {
    try (Snapshot earlier = host.open(from);
        Snapshot later = host.open(to)) {
      if (earlier.revision().value() > later.revision().value()) {
        throw HistoryErrors.invertedPeriod(
            "revision " + earlier.revision(), "revision " + later.revision());
      }
      return work.apply(new SnapshotDiff(earlier, later));
    }
  }

  /** Returns up to {@code limit} versions of {@code key} that prune has kept, newest first. */
  public List<HistoryEntry> history(Key key, int limit) {
    return historyBefore(Revision.MAX_VALUE, key, limit, Long.MAX_VALUE);
  }

  /**
   * Returns up to {@code limit} versions of {@code key} below revision {@code before}, newest
   * first, and stops once their values reach {@code maxBytes}.
   */
  public List<HistoryEntry> historyBefore(long before, Key key, int limit, long maxBytes) {
    settings.limits().check(key);
    try (Snapshot snapshot = store.snapshot()) {
      return snapshot.historyBefore(before, key, limit, maxBytes);
    }
  }

  /**
   * Passes {@code work} the revision of {@code point}, and a page of the changes in {@code range}
   * after {@code since}. Throws as {@link #read} does, for both revisions.
   */
  public <T> T changes(
      ReadPoint point,
      KeyRange range,
      Revision since,
      ScanOptions options,
      BiFunction<Revision, ChangePage, T> work) {
    try (Snapshot snapshot = host.open(point)) {
      return work.apply(snapshot.revision(), snapshot.changes(range, since, options));
    }
  }

  /**
   * Returns a writer that loads {@code expected} entries (0 if unknown) in chunks, and reports each
   * chunk to {@code listener}. The writer waits during a write stall; see {@link StallRetry}.
   */
  public AdaptiveBatchWriter bulkWriter(
      long expected,
      @Nullable String label,
      @Nullable Attribution attribution,
      Consumer<AdaptiveBatchChunk> listener) {
    StallRetry retry = StallRetry.of(store, settings.stallTimeout());
    var provenance = new Provenance(null, label, attribution);
    var chunks =
        new ChunkCommitter(
            store,
            writes ->
                retry.run(
                    () -> committer.order(CommitRequest.blind(writes, List.of(), provenance))));
    return new AdaptiveBatchWriter(
        chunks::begin, settings.batch(), expected, settings.limits(), host.nanoTime(), listener);
  }

  /**
   * Throws STORE_UNAVAILABLE, SHUTTING_DOWN or DISK_FULL if a load cannot begin. A write stall is
   * no obstacle, because a load waits for its end.
   */
  public void requireWritable() {
    try {
      committer.requireAdmitted();
    } catch (StoreException e) {
      if (e.code() != ErrorCode.WRITE_STALL) {
        throw e;
      }
    }
  }

  /**
   * Runs {@code work} while no commit is ordered: commits throw {@code STORE_UNAVAILABLE} with
   * {@code reason}. Reads continue. Called by one thread at a time.
   */
  public <T> T withoutCommits(String reason, Supplier<T> work) {
    committer.pause(reason);
    try {
      return work.get();
    } finally {
      committer.pause(null);
    }
  }

  /**
   * Whether a write to the log has taken longer than the commit timeout, as on a disk that hangs.
   */
  public boolean isStuck() {
    return store.commits().isStuck();
  }

  /**
   * Rolls back every transaction that is open for longer than its timeout, and returns how many.
   */
  public int expireOverdue() {
    int expired = 0;
    for (Transaction transaction : open) {
      if (transaction.expireIfOverdue()) {
        expired++;
      }
    }
    return expired;
  }

  /** The keys that most transactions conflict on. */
  public HotKeys hotKeys() {
    return host.hotKeys();
  }

  /** The locks and queues of this store. */
  public Coordinator coordinator() {
    return host.coordinator();
  }

  /** The heap of the transactions that are large or interactive, in bytes. */
  public long heapBytes() {
    return host.heap().held();
  }

  public int activeTransactions() {
    return held.get() + running.get();
  }

  /**
   * Age of the oldest open transaction, excluding the transactions of closures; 0 if there is none.
   */
  public long oldestAgeNanos() {
    return open.stream().mapToLong(Transaction::ageNanos).reduce(0, Math::max);
  }

  /** The number of commits that are ordered but not yet logged. */
  public int queuedCommits() {
    return store.commits().pending();
  }

  /**
   * Begins a transaction of the {@linkplain OwnedRange#owner owner} of {@code range}, on all
   * ordered commits, visible or not.
   */
  public OwnedRangeTransaction beginOwned(String owner, KeyRange range) {
    return new OwnedRangeTransaction(host, store.snapshotOfOrdered(), owner, range);
  }

  /**
   * Orders every node to drop the idempotency records above an age, and waits until this node has
   * dropped them. Throws the same errors as a write and a flush.
   *
   * @param mayDrop tells by its content whether the order covers a record
   * @return the number of records that this node has dropped
   */
  public long dropIdempotencyRecords(Duration age, Predicate<byte[]> mayDrop) {
    committer.commitAlone(List.of(store.expiries().newDropOrder(age)), null);
    var _ = store.flush();
    return store.expiries().continueDrop(mayDrop, Integer.MAX_VALUE);
  }

  /** The ranges that are mirrored from another store. */
  public MirroredRangeManager mirrors() {
    return mirrors;
  }

  public TransactionLimits limits() {
    return settings.limits();
  }

  /**
   * Refuses new transactions, finishes the commits under way, and closes the store. The work runs
   * on a separate thread, and this method waits for that thread even when interrupted, because an
   * interrupted thread cannot write files and the commits that are only in the heap must be written
   * now.
   */
  @Override
  public void close() {
    end(
        () -> {
          try (store;
              timers) {
            committer.close();
          }
        });
  }

  /**
   * Closes this manager because another store replaces this store. Later calls fail with {@code
   * reason}.
   */
  public void closeToBeReplaced(String reason) {
    end(
        () -> {
          try (timers) {
            committer.close(() -> StoreErrors.unavailable(reason));
          } finally {
            store.closeToBeReplaced(reason);
          }
        });
  }

  /** Ends transactions and the store after a failure, without writing anything. */
  public void abandon(String reason) {
    end(
        () -> {
          try {
            store.abandon(reason);
          } finally {
            try (timers) {
              committer.close(() -> StoreErrors.unavailable(reason));
            }
          }
        });
  }

  private static void end(Runnable ending) {
    var _ =
        Waits.onThread(
            "varve-manager-close",
            () -> {
              ending.run();
              return true;
            });
  }
}
