package io.varve.txn.interactive;

import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.LimitErrors;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.TransactionErrors;
import io.varve.model.api.Durability;
import io.varve.model.api.StoreException;
import io.varve.model.capacity.CallerQuota;
import io.varve.model.capacity.CallerShare;
import io.varve.model.capacity.IdempotencyAccount;
import io.varve.model.capacity.TableUsage;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.idempotency.CommittedIdempotencyRecord;
import io.varve.mvcc.idempotency.IdempotencyQuota;
import io.varve.txn.CommitResult;
import io.varve.txn.IdempotentRequests;
import io.varve.txn.ReadPoint;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.Transaction;
import io.varve.txn.TransactionState;
import io.varve.txn.WriteView;
import io.varve.txn.append.GeneratedKeys;
import io.varve.txn.conflict.Conflict;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The registry of interactive transactions, which take many calls. The transactions are found by id
 * and expire with their lease. Thread-safe: a second concurrent call to a transaction is refused.
 */
public final class TransactionRegistry {
  /*
   * The end of a transaction is stored in two places. A commit stores an idempotency record in its
   * own log record, so a query after a crash gets the right response. All other ends changed
   * nothing and are remembered only in the heap. So an unknown id means that the transaction did
   * not commit, or did so long ago. The exception is a commit that the slot of a client records: only
   * that client can learn its outcome after a restart, by repeating the commit.
   *
   * An unconfirmed commit leaves its idempotency record in the table, above the visible revision.
   * Queries report it as unknown until the log is written or a restart has settled it.
   *
   * Transactions are found by id and owner, also in the store, where the owner is part of the id of
   * an idempotency record. So the transaction of another client is reported as not found.
   */
  /** The step of a call whose client does not number its steps. */
  public static final long UNNUMBERED = 0;

  private static final String SCOPE = "transaction";
  private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");
  private static final int CONTENT_BYTES = 2 * Long.BYTES;

  /**
   * A placeholder for the revision of the commit in an idempotency record, because the revision is
   * not known when the record is encoded.
   */
  private static final long OF_COMMIT = -1;

  private static final long RETRY_MS = 1_000;

  /** How long a slow or dead client can keep a turn from the next transaction. */
  private static final Duration TURN_HOLD = Duration.ofMillis(250);

  /** The longest wait for a turn, which is well below the timeout of a forwarded request. */
  private static final Duration MAX_TURN_WAIT = Duration.ofSeconds(2);

  private final MvccStore store;
  private final StoreTransactionManager transactions;
  private final RegistrySettings settings;
  private final RandomGenerator random;
  private final InstantSource clock;
  private final EndedTransactions ended;
  private final CallerQuota places;
  private final KeyTurns turns;
  private final Map<TransactionRef, OpenTransaction> open = new ConcurrentHashMap<>();

  /**
   * Creates a registry over {@code store} and its {@code transactions}.
   *
   * @param random generates ids; secure enough that the ids cannot be guessed
   */
  public TransactionRegistry(
      MvccStore store,
      StoreTransactionManager transactions,
      RegistrySettings settings,
      RandomGenerator random,
      InstantSource clock) {
    this.store = store;
    this.transactions = transactions;
    this.settings = settings;
    this.random = random;
    this.clock = clock;
    this.ended = new EndedTransactions(settings.maxEnded(), settings.keep(), clock);
    int maxActive = transactions.limits().maxActive();
    this.places =
        new CallerQuota(maxActive, Objects.requireNonNullElse(settings.maxPerOwner(), maxActive));
    this.turns = new KeyTurns(maxActive, TURN_HOLD);
  }

  /**
   * Begins a transaction of {@code owner} under a new id. An id in the options is ignored. Throws
   * as {@link StoreTransactionManager#begin} does, {@code MALFORMED_REQUEST} if the timeout is 0 or
   * too long, {@code TOO_MANY_REQUESTS} if open transactions take too much heap, and {@code
   * STORE_UNAVAILABLE} if there is no capacity for its outcome.
   *
   * @param isNumbered whether its commit will be a call in the slot of a client
   */
  public TransactionStatus begin(
      String owner, TransactionOptions options, ReadPoint point, boolean isNumbered) {
    return register(owner, options, point, isNumbered, null);
  }

  /**
   * Begins a transaction like {@link #begin}, but first waits for its turn on a key. A transaction
   * that only reads, or that gets no turn in time, begins without a turn. The caller must have
   * checked that {@code owner} may write the key.
   */
  public TransactionStatus beginInTurn(
      String owner,
      TransactionOptions options,
      ReadPoint point,
      boolean isNumbered,
      TurnRequest request) {
    if (options.isolation() == Isolation.READ_ONLY
        || request.key().length() > transactions.limits().maxKeyBytes()) {
      return begin(owner, options, point, isNumbered);
    }

    Duration maxWait =
        request.maxWait().compareTo(MAX_TURN_WAIT) < 0 ? request.maxWait() : MAX_TURN_WAIT;
    long startNanos = System.nanoTime();
    KeyTurns.Turn turn = null;
    try {
      turn = turns.await(owner, request.key(), maxWait);
      awaitLastWrite(request.key(), maxWait.minusNanos(System.nanoTime() - startNanos));
      TransactionStatus begun = register(owner, options, point, isNumbered, turn);
      turn = null; // the end of the transaction releases the turn
      return begun;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    } finally {
      release(turn);
    }
  }

  /**
   * Waits until the ordered writes of {@code key} are visible, because an earlier snapshot would
   * conflict.
   */
  private void awaitLastWrite(Key key, Duration limit) throws InterruptedException {
    long pending = store.commits().memTables().newestAbove(key, store.visible().value());
    if (pending != 0 && limit.isPositive()) {
      var _ = store.awaitVisible(new Revision(pending), limit);
    }
  }

  private static void release(KeyTurns.@Nullable Turn turn) {
    if (turn != null) {
      turn.release();
    }
  }

  /** Returns the number of keys whose turn is held. */
  int heldTurns() {
    return turns.size();
  }

  private TransactionStatus register(
      String owner,
      TransactionOptions options,
      ReadPoint point,
      boolean isNumbered,
      KeyTurns.@Nullable Turn turn) {
    if (options.timeout().compareTo(settings.maxTimeout()) > 0 || options.timeout().isZero()) {
      throw StoreErrors.malformed(
          "timeout", "The timeout must be above 0 and at most " + settings.maxTimeout() + ".");
    }
    requireHeap(owner);
    boolean needsSlot =
        options.isolation() != Isolation.READ_ONLY && admitOutcome(owner, isNumbered);
    String id = HexFormat.of().toHexDigits(random.nextLong());
    id += HexFormat.of().toHexDigits(random.nextLong());
    if (!places.tryAdd(owner)) {
      int limit = transactions.limits().maxActive();
      throw places.used() >= limit
          ? TransactionErrors.tooManyTransactions(limit)
          : TransactionErrors.tooManyTransactionsOfCaller(places.usedBy(owner));
    }
    Transaction transaction;
    try {
      transaction = transactions.begin(options.withId(id), point);
    } catch (RuntimeException e) {
      places.remove(owner);
      throw e;
    }
    TransactionRef ref = new TransactionRef(owner, id);
    OpenTransaction begun = new OpenTransaction(ref, transaction, clock.instant(), turn, needsSlot);
    open.put(ref, begun);
    return begun.status();
  }

  /**
   * Checks the capacity for the outcome now, because a commit is never refused for lack of that
   * capacity. Returns whether only a slot can store the outcome.
   */
  private boolean admitOutcome(String owner, boolean isNumbered) {
    IdempotencyQuota quota = store.idempotencyQuota();
    IdempotencyAccount requests = IdempotencyAccount.ofRequests(owner);
    // The owner's share counts their open transactions too.
    long promised = owner.isEmpty() ? 0 : places.usedBy(owner);
    if (!isNumbered) {
      quota.requireCapacityBeside(requests, promised);
      return false;
    }
    IdempotencyAccount slots = IdempotencyAccount.ofSlots(owner);
    if (!quota.hasSlotForCommit(slots)) {
      quota.requireCapacity(slots);
    }
    return !quota.hasCapacityBeside(requests, promised);
  }

  /**
   * Lets {@code work} read and write in a transaction; if {@code work} throws, its writes are
   * undone. Throws {@code TRANSACTION_NOT_FOUND}, {@code TRANSACTION_BUSY}, {@code
   * TRANSACTION_FINISHED}, {@code TRANSACTION_EXPIRED}, {@code TOO_MANY_REQUESTS} and the errors of
   * the view.
   */
  public <T extends @Nullable Object> T call(TransactionRef ref, Function<WriteView, T> work) {
    return call(ref, UNNUMBERED, work);
  }

  /**
   * Runs {@code work} as {@link #call(TransactionRef, Function)} does, as the step with this
   * number. The successful steps are numbered from 1, and any number other than the next number
   * throws {@code WRONG_STEP}. A request that the network repeats or delays therefore changes
   * nothing.
   */
  public <T extends @Nullable Object> T call(
      TransactionRef ref, long step, Function<WriteView, T> work) {
    return runExclusively(
        ref,
        called ->
            called.grow(
                open.values(),
                () -> {
                  requireHeap(ref.owner());
                  T result = called.step(step, () -> called.transaction.atomically(work));
                  called.transaction.countHeap();
                  return result;
                }));
  }

  /** Creates a savepoint and returns its number. Throws as {@link #call} does. */
  public int savepoint(TransactionRef ref, long step) {
    return runStep(ref, step, Transaction::savepoint);
  }

  /**
   * Undoes the writes of a transaction after a savepoint. Throws NOT_FOUND if there is no such
   * savepoint, and as {@link #call} does.
   */
  public void rollbackTo(TransactionRef ref, long step, int savepoint) {
    var _ =
        runStep(
            ref,
            step,
            transaction -> {
              transaction.rollbackTo(savepoint);
              transaction.countHeap();
              return savepoint;
            });
  }

  private <T> T runStep(TransactionRef ref, long step, Function<Transaction, T> work) {
    return runExclusively(ref, called -> called.step(step, () -> work.apply(called.transaction)));
  }

  private void requireHeap(String owner) {
    long bytes = transactions.heapBytes();
    LongSupplier own =
        () ->
            open.values().stream()
                .filter(each -> each.ref.owner().equals(owner))
                .mapToLong(each -> each.transaction.countedHeapBytes())
                .sum();
    if (!CallerShare.allows(owner.isEmpty(), bytes, settings.maxOpenBytes(), own)) {
      throw LimitErrors.tooManyRequests(
          "Open transactions may hold %s bytes, of which one caller gets at most 90 %%. Finish a transaction, or try again later."
              .formatted(settings.maxOpenBytes()),
          settings.maxOpenBytes(),
          RETRY_MS);
    }
  }

  /**
   * Runs {@code work} with exclusive use of an open transaction. Throws if the transaction has
   * ended.
   */
  private <T extends @Nullable Object> T runExclusively(
      TransactionRef ref, Function<OpenTransaction, T> work) {
    return runExclusively(
        ref,
        work,
        () -> {
          throw refusal(statusOfEnded(ref));
        });
  }

  /**
   * Runs {@code work} with exclusive use of an open transaction, or {@code ifEnded} if the
   * transaction has ended.
   */
  private <T extends @Nullable Object> T runExclusively(
      TransactionRef ref, Function<OpenTransaction, T> work, Supplier<T> ifEnded) {
    OpenTransaction called = open.get(ref);
    if (called == null) {
      return ifEnded.get();
    }
    if (!called.enter()) {
      throw TransactionErrors.transactionBusy();
    }
    try {
      // It may have ended in the call before this one.
      return open.get(ref) == called ? work.apply(called) : ifEnded.get();
    } finally {
      try {
        noteEnd(called);
      } finally {
        called.leave();
      }
    }
  }

  /** Moves a transaction to the ended transactions if it has ended. */
  private void noteEnd(OpenTransaction over) {
    TransactionState state = over.transaction.state();
    if (state == TransactionState.ACTIVE || state == TransactionState.COMMITTING) {
      return;
    }
    try {
      TransactionStatus status =
          over.toRemember(state, () -> store.idempotency().find(recordId(over.ref)) != null);
      if (status != null) {
        ended.add(over.ref, status);
      }
    } finally {
      if (open.remove(over.ref, over)) {
        places.remove(over.ref.owner());
      }
      release(over.turn);
    }
  }

  /**
   * Commits a transaction; a repeated call returns the same response. Throws {@code
   * TRANSACTION_CONFLICT}, which ends the transaction, and the errors of {@link #call} and {@link
   * Transaction#commit}.
   */
  public CommittedTransaction commit(TransactionRef ref, FinalStep last) {
    return runExclusively(
        ref,
        called ->
            called.grow(
                open.values(),
                () ->
                    called.step(
                        last.step(),
                        () -> called.transaction.atomically(_ -> commit(called, last)))),
        () -> committed(statusOfEnded(ref)));
  }

  private CommittedTransaction commit(OpenTransaction called, FinalStep last) {
    called.prepareCommit(last);
    Transaction transaction = called.transaction;
    boolean wrote = transaction.hasWrites();
    boolean durableWithCommit = store.durability() == Durability.SYNC_ON_COMMIT;
    Revision read = transaction.readRevision();
    Revision durable = durableWithCommit ? read : store.durable();
    var ahead =
        new CommittedTransaction(called.ref.id(), read, wrote, durable, transaction.pendingKeys());
    List<IdempotencyRecord> records = new ArrayList<>();
    if (wrote || !last.isInSlot()) { // a slot only keeps writes from being repeated
      records.addAll(last.records().apply(ahead));
    }
    if (!last.isInSlot() && transaction.options().isolation() != Isolation.READ_ONLY) {
      IdempotencyRecord outcome = commitRecord(called.ref, ahead, durableWithCommit);
      records.add(IdempotencyAccount.ofRequests(called.ref.owner()).charge(outcome));
    }
    return switch (transaction.commit(records)) {
      case CommitResult.Committed committed -> {
        CommittedTransaction done = ahead.at(committed, durableWithCommit);
        called.noteOutcome(TransactionStatus.committed(done));
        yield done;
      }
      case CommitResult.Conflicted(var conflicts) -> {
        called.noteOutcome(
            TransactionStatus.ended(ahead.id(), TransactionState.CONFLICTED, conflicts));
        throw Conflict.error(conflicts);
      }
    };
  }

  private IdempotencyRecord commitRecord(
      TransactionRef ref, CommittedTransaction ahead, boolean durableWithCommit) {
    ByteBuffer content = ByteBuffer.allocate(CONTENT_BYTES);
    content.putLong(ahead.wrote() ? OF_COMMIT : ahead.revision().value());
    content.putLong(durableWithCommit ? OF_COMMIT : ahead.durable().value());
    return IdempotencyRecord.of(recordId(ref), settings.keep(), content.array());
  }

  private CommittedTransaction readCommitRecord(String id, CommittedIdempotencyRecord stored) {
    ByteBuffer content = ByteBuffer.wrap(stored.record().content());
    if (content.remaining() != CONTENT_BYTES) {
      throw StoreErrors.corrupted(
          "the idempotency record of a transaction has %s bytes, not %s."
              .formatted(content.remaining(), CONTENT_BYTES),
          null);
    }
    long read = content.getLong();
    long noted = content.getLong();
    boolean wrote = read == OF_COMMIT;
    Revision revision = new Revision(wrote ? stored.revision() : read);
    Revision durable = noted == OF_COMMIT ? revision : new Revision(noted);
    return new CommittedTransaction(
        id, revision, wrote, durable, GeneratedKeys.storedWith(store, stored));
  }

  private static CommittedTransaction committed(TransactionStatus status) {
    if (status.commit() != null) {
      return status.commit();
    }
    throw status.state() == TransactionState.CONFLICTED
        ? Conflict.error(status.conflicts())
        : refusal(status);
  }

  /**
   * Rolls a transaction back; does nothing if it is rolled back already. Throws as {@link #call}
   * does.
   */
  public void rollback(TransactionRef ref) {
    TransactionStatus status =
        runExclusively(ref, OpenTransaction::rollback, () -> statusOfEnded(ref));
    if (status.state() != TransactionState.ROLLED_BACK) {
      throw refusal(status);
    }
  }

  private static StoreException refusal(TransactionStatus ended) {
    return ended.state() == TransactionState.EXPIRED
        ? TransactionErrors.transactionExpired()
        : TransactionErrors.transactionFinished(ended.state().name());
  }

  /**
   * Returns the status of a transaction. Throws {@code TRANSACTION_NOT_FOUND} if it is not known,
   * and {@code STORE_UNAVAILABLE} with {@code outcome: unknown} if its commit is neither confirmed
   * nor refused.
   */
  public TransactionStatus status(TransactionRef ref) {
    OpenTransaction found = open.get(ref);
    if (found == null) {
      return statusOfEnded(ref);
    }
    if (found.transaction.expireIfOverdue()) {
      noteEnd(found);
    }
    return found.status();
  }

  private TransactionStatus statusOfEnded(TransactionRef ref) {
    TransactionStatus remembered = ended.find(ref);
    if (remembered != null) {
      return remembered;
    }
    CommittedIdempotencyRecord stored =
        ID.matcher(ref.id()).matches() ? store.idempotency().find(recordId(ref)) : null;
    if (stored == null) {
      throw TransactionErrors.transactionNotFound();
    }
    IdempotentRequests.awaitVisible(store, stored, settings.commitTimeout());
    return TransactionStatus.committed(readCommitRecord(ref.id(), stored));
  }

  /**
   * Returns the id of the outcome record of a transaction. An empty owner is left out of the id, so
   * that ids stay the same where clients do not authenticate.
   */
  private static IdempotencyId recordId(TransactionRef ref) {
    return IdempotencyId.of(ref.owner().isEmpty() ? SCOPE : SCOPE + "/" + ref.owner(), ref.id());
  }

  /**
   * Rolls back transactions whose lease has expired and returns how many. Also forgets the
   * transactions that ended long ago.
   */
  public int expireOverdue() {
    int expired = 0;
    for (OpenTransaction each : open.values()) {
      if (each.transaction.expireIfOverdue()
          || each.transaction.state() == TransactionState.EXPIRED) {
        noteEnd(each);
        expired++;
      }
    }
    ended.forgetOld();
    return expired;
  }

  /** Returns how many transactions are open and how much heap they take, with the limits. */
  public List<TableUsage> usage() {
    int maxActive = transactions.limits().maxActive();
    return List.of(
        new TableUsage("transactions", open.size(), maxActive, null),
        new TableUsage(
            "transaction_bytes", transactions.heapBytes(), settings.maxOpenBytes(), null));
  }

  public RegistrySettings settings() {
    return settings;
  }
}
