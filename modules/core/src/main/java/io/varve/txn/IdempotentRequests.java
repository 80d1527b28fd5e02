package io.varve.txn;

import io.varve.model.IdempotencyId;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.TransactionErrors;
import io.varve.model.Waits;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.idempotency.CommittedIdempotencyRecord;
import io.varve.mvcc.idempotency.IdempotencyErrors;
import io.varve.mvcc.idempotency.IdempotencyQuota;
import io.varve.mvcc.idempotency.IdempotencyTable;
import io.varve.txn.append.GeneratedKeys;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Makes requests idempotent, so that each request runs once, however often it is sent. Thread-safe.
 *
 * <p>Of several requests with the same name, only one request at a time holds the claim. That
 * request either finds the idempotency record of an earlier request, or runs and stores its own
 * idempotency record with its commit.
 */
public final class IdempotentRequests {
  /** The retry delay for a duplicate of a running request. */
  private static final long RETRY_MS = 1_000;

  private final MvccStore store;
  private final Duration commitTimeout;
  private final long openedMs;
  private final Set<IdempotencyId> running = ConcurrentHashMap.newKeySet();

  /**
   * Uses the idempotency records of {@code store}.
   *
   * @param commitTimeout how long to wait for the commit of an earlier request
   */
  public IdempotentRequests(MvccStore store, Duration commitTimeout) {
    this.store = store;
    this.commitTimeout = commitTimeout;
    this.openedMs = store.clock().millis();
  }

  /** Returns for how long this node has served the store without a break, in milliseconds. */
  public long storeAgeMs() {
    return Math.max(0, store.clock().millis() - openedMs);
  }

  /** Returns the table that stores the records. */
  public IdempotencyTable table() {
    return store.idempotency();
  }

  public IdempotencyQuota quota() {
    return store.idempotencyQuota();
  }

  /**
   * Returns the keys that the commit of {@code stored} has generated; see {@link
   * GeneratedKeys#storedWith}.
   */
  public List<Key> generatedKeys(CommittedIdempotencyRecord stored) {
    return GeneratedKeys.storedWith(store, stored);
  }

  /**
   * Claims a name. The claim must be closed. Throws {@code IDEMPOTENCY_IN_PROGRESS} while another
   * request with that name runs. Throws {@code STORE_UNAVAILABLE} if the outcome of an earlier
   * request is unknown.
   */
  public Claim claim(IdempotencyId id) {
    if (!running.add(id)) {
      throw IdempotencyErrors.idempotencyInProgress(RETRY_MS);
    }
    try {
      CommittedIdempotencyRecord found = store.idempotency().find(id);
      if (found != null) {
        awaitVisible(store, found, commitTimeout);
      }
      return new Claim(id, found);
    } catch (RuntimeException | Error e) {
      running.remove(id);
      throw e;
    }
  }

  /**
   * Waits until the commit of {@code stored} is visible, so that the record may be reported. The
   * wait is needed because a record is found as soon as its commit is ordered. If the commit does
   * not become visible, throws an error with an unknown outcome.
   */
  public static void awaitVisible(
      MvccStore store, CommittedIdempotencyRecord stored, Duration limit) {
    Revision commit = new Revision(stored.revision());
    if (!Waits.interruptibly(() -> store.awaitVisible(commit, limit))) {
      throw TransactionErrors.unknownOutcome(null);
    }
  }

  /** The right to run a request, unless it has run already. */
  public final class Claim implements AutoCloseable {
    private final IdempotencyId id;
    private final @Nullable CommittedIdempotencyRecord stored;
    private final AtomicBoolean closed = new AtomicBoolean();

    private Claim(IdempotencyId id, @Nullable CommittedIdempotencyRecord stored) {
      this.id = id;
      this.stored = stored;
    }

    /** The idempotency record of an earlier request with this name, or null if there was none. */
    public @Nullable CommittedIdempotencyRecord stored() {
      return stored;
    }

    /**
     * Releases the name for the next request. Idempotent: a later claim of the name is not
     * affected.
     */
    @Override
    public void close() {
      if (closed.compareAndSet(false, true)) {
        running.remove(id);
      }
    }
  }
}
