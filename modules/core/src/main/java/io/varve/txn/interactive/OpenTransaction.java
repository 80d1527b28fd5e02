package io.varve.txn.interactive;

import io.varve.model.StoreErrors;
import io.varve.model.TransactionErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.txn.Transaction;
import io.varve.txn.TransactionState;
import io.varve.txn.options.TransactionOptions;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An open transaction in the registry. After {@link #enter}, a thread has exclusive use of it until
 * {@link #leave}; methods that do not need exclusive use may be called by any thread.
 */
final class OpenTransaction {
  /** A smaller transaction frees too little heap to be worth a rollback. */
  private static final long LARGE_BYTES = 1 << 20;

  private static final Comparator<OpenTransaction> BY_SIZE =
      Comparator.<OpenTransaction>comparingLong(each -> each.transaction.countedHeapBytes())
          .thenComparing(each -> each.ref.id());

  final TransactionRef ref;
  final Transaction transaction;
  final KeyTurns.@Nullable Turn turn;

  /**
   * Whether the transaction began without capacity for an outcome record, and must therefore be
   * committed in the slot of a client.
   */
  private final boolean needsSlot;

  private final Instant begunAt;
  private final AtomicBoolean busy = new AtomicBoolean();

  /** The numbered steps that have succeeded. Used by the thread that entered. */
  private long steps;

  /**
   * Whether the outcome of the commit is stored in the slot of a client, instead of in a record of
   * its own.
   */
  private volatile boolean hasOutcomeInSlot;

  /** Whether the last step was refused for lack of heap. */
  private volatile boolean isRefused;

  /** The end that a call has brought about. It counts only if the transaction is in that state. */
  private volatile @Nullable TransactionStatus outcome;

  OpenTransaction(
      TransactionRef ref,
      Transaction transaction,
      Instant begunAt,
      KeyTurns.@Nullable Turn turn,
      boolean needsSlot) {
    this.ref = ref;
    this.transaction = transaction;
    this.begunAt = begunAt;
    this.turn = turn;
    this.needsSlot = needsSlot;
  }

  /**
   * Gives the calling thread exclusive use of the transaction for one call. Returns false while
   * another call runs.
   */
  boolean enter() {
    return busy.compareAndSet(false, true);
  }

  void leave() {
    busy.set(false);
  }

  /**
   * Runs {@code work} as the step with this number. Throws {@code WRONG_STEP} unless that step is
   * next. Only the thread that entered may call this.
   */
  <T extends @Nullable Object> T step(long step, Supplier<T> work) {
    if (step == TransactionRegistry.UNNUMBERED) {
      return work.get();
    }
    if (step != steps + 1) {
      throw TransactionErrors.wrongStep(step, steps + 1);
    }
    T result = work.get();
    steps = step;
    return result;
  }

  /**
   * Runs a step that may need more heap. A refused transaction keeps its heap, so large ones could
   * wait for each other until they all expire. Each is therefore rolled back if it is refused while
   * a larger one of {@code all} waits.
   */
  <T extends @Nullable Object> T grow(Collection<OpenTransaction> all, Supplier<T> step) {
    isRefused = false;
    try {
      return step.get();
    } catch (RuntimeException e) {
      transaction.countHeap();
      isRefused =
          e instanceof StoreException refusal && refusal.code() == ErrorCode.TOO_MANY_REQUESTS;
      if (waitsForHeap()
          && all.stream()
              .anyMatch(other -> other.waitsForHeap() && BY_SIZE.compare(this, other) < 0)) {
        var _ = rollback();
        throw TransactionErrors.transactionDisplaced();
      }
      throw e;
    }
  }

  private boolean waitsForHeap() {
    return isRefused && transaction.countedHeapBytes() >= LARGE_BYTES;
  }

  /** Rolls back. Only the thread that entered may call this. */
  TransactionStatus rollback() {
    var status = TransactionStatus.ended(ref.id(), TransactionState.ROLLED_BACK, List.of());
    outcome = status;
    transaction.rollback();
    return status;
  }

  /** Makes the last writes, and checks all writes. Only the thread that entered may call this. */
  void prepareCommit(FinalStep last) {
    if (needsSlot && !last.isInSlot()) {
      throw StoreErrors.malformed(
          "Varve-Call-Id",
          "This transaction was begun with numbered=true, so its commit needs this header.");
    }
    last.writes().accept(transaction);
    transaction.forEachWritten(last.guard());
    transaction.attributeTo(last.attribution());
    hasOutcomeInSlot = last.isInSlot();
  }

  void noteOutcome(TransactionStatus status) {
    outcome = status;
  }

  /**
   * Returns the status to remember after the transaction has ended in {@code state}. Returns null
   * if it may have committed, and the idempotency records of the store must tell.
   *
   * @param hasRecord whether the store has a record under the id of the transaction
   */
  @Nullable TransactionStatus toRemember(TransactionState state, BooleanSupplier hasRecord) {
    TransactionStatus known = knownEnd(state);
    boolean mayBeCommitted =
        state == TransactionState.COMMITTED
            || (state == TransactionState.ROLLED_BACK && known == null);
    if (mayBeCommitted && (hasOutcomeInSlot ? known == null : hasRecord.getAsBoolean())) {
      return null;
    }
    return known == null ? TransactionStatus.ended(ref.id(), state, List.of()) : known;
  }

  /** The current status; {@code COMMITTING} until the call that commits it has returned. */
  TransactionStatus status() {
    TransactionState state = transaction.state();
    TransactionStatus known = knownEnd(state);
    if (known != null) {
      return known;
    }
    TransactionOptions options = transaction.options();
    Instant expiresAt = begunAt.plus(transaction.timeout());
    var lease =
        new TransactionStatus.Lease(
            options.isolation(), options.label(), transaction.readRevision(), expiresAt);
    TransactionState shown = state == TransactionState.ACTIVE ? state : TransactionState.COMMITTING;
    return new TransactionStatus(ref.id(), shown, lease, null, List.of());
  }

  /**
   * Returns the outcome if the transaction has ended and this node knows how. The outcome of a
   * failed commit is not known, because the commit may be in the log.
   */
  private @Nullable TransactionStatus knownEnd(TransactionState state) {
    if (state == TransactionState.EXPIRED) {
      return TransactionStatus.ended(ref.id(), state, List.of());
    }
    TransactionStatus noted = outcome;
    return noted != null && noted.state() == state ? noted : null;
  }
}
