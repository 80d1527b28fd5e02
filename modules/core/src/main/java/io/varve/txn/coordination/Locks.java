package io.varve.txn.coordination;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.capacity.TableUsage;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.coordination.CoordinationErrors;
import io.varve.mvcc.coordination.Lease;
import io.varve.mvcc.coordination.ResourceName;
import io.varve.mvcc.coordination.RowKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Fair locks with fencing tokens. All calls need the leader, and throw the errors of a commit.
 * Thread-safe.
 */
public final class Locks {

  private static final int MAX_LISTED_WAITERS = 1_000;

  private final MvccStore store;
  private final DraftRunner drafts;
  private final Leases leases;
  private final WaitLines lines;

  /**
   * A lock, with the owners of its first 1,000 waiters.
   *
   * @param holder null if the lease has just ended
   */
  public record Status(ResourceName name, @Nullable Holder holder, List<String> waiters) {}

  /** The holder of a lock. */
  public record Holder(String owner, long token, Instant since, Instant expiresAt) {}

  Locks(MvccStore store, DraftRunner drafts) {
    this.store = store;
    this.drafts = drafts;
    this.leases = drafts.leases();
    this.lines = drafts.lines();
  }

  /**
   * Acquires a lock after all earlier waiters, and returns a token above all earlier tokens.
   * Returns null if the wait ends first.
   */
  public @Nullable Granted<Long> acquire(LeaseRequest request) {
    Key row = RowKeys.lock(request.name());
    return drafts.await(
        row,
        request,
        request.isRepeatable() && request.maxWait().isPositive(),
        draft -> {
          Leases.Held held = leases.find(row);
          boolean isDue =
              held == null
                  ? lines.isFirst(row, request.id())
                  : held.lease().requestId().equals(request.id());
          return isDue ? Optional.of(leases.grant(draft, row, request)) : Optional.empty();
        });
  }

  /**
   * Starts the holder's lease anew, with a new duration unless that is null. Throws {@code
   * LOCK_LOST}.
   */
  public void renew(ResourceName lock, long token, @Nullable Duration lease) {
    if (!drafts.renew(RowKeys.lock(lock), token, lease)) {
      throw CoordinationErrors.lockLost(lock, token);
    }
  }

  /** Releases a lock. Returns whether the lock was held with this token. */
  public boolean release(ResourceName lock, long token) {
    return drafts.commit(
        draft -> freeIf(draft, RowKeys.lock(lock), lease -> lease.token() == token));
  }

  /**
   * Ends the wait of a request, or releases the lock. Returns whether the request held the lock.
   */
  public boolean withdraw(ResourceName lock, String requestId) {
    Key row = RowKeys.lock(lock);
    return drafts.commit(
        draft -> {
          lines.withdraw(row, requestId);
          return freeIf(draft, row, lease -> lease.requestId().equals(requestId));
        });
  }

  private boolean freeIf(Draft draft, Key row, Predicate<Lease> isOwn) {
    Leases.Held held = leases.find(row);
    if (held == null || !isOwn.test(held.lease())) {
      return false;
    }
    lines.withdraw(row, held.lease().requestId()); // a late duplicate must not take the lock again
    free(draft, row);
    return true;
  }

  void free(Draft draft, Key row) {
    leases.end(draft, row);
    draft.whenOrdered(() -> lines.wakeOne(row));
  }

  /** Returns how full the table is that locks share with claims and waiting requests. */
  public TableUsage usage() {
    return drafts.usage();
  }

  /** Returns the first held locks whose names lie in a range. */
  public List<Status> list(KeyRange names, int limit) {
    List<Status> found =
        store.coordination().scan(RowKeys.named(RowKeys.LOCKS, names), limit).keySet().stream()
            .map(row -> drafts.read(draft -> status(row, draft.timeMs())))
            .toList();
    drafts.awaitVisible();
    return found;
  }

  private Status status(Key row, long nowMs) {
    Leases.Held held = leases.find(row);
    if (held == null) {
      return new Status(RowKeys.nameOf(row), null, lines.owners(row, "", MAX_LISTED_WAITERS));
    }
    Lease lease = held.lease();
    var holder =
        new Holder(
            lease.owner(),
            lease.token(),
            Instant.ofEpochMilli(lease.grantedMs()),
            Instant.ofEpochMilli(nowMs + leases.left(held).toMillis()));
    return new Status(
        RowKeys.nameOf(row), holder, lines.owners(row, lease.requestId(), MAX_LISTED_WAITERS));
  }
}
