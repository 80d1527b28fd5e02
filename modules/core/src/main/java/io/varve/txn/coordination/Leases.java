package io.varve.txn.coordination;

import io.varve.clock.ClockGap;
import io.varve.model.Invariant;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.StoreId;
import io.varve.model.capacity.CallerQuota;
import io.varve.model.capacity.DeadlineTable;
import io.varve.model.capacity.DeadlineTable.Deadline;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.coordination.Lease;
import io.varve.mvcc.coordination.ResourceName;
import io.varve.mvcc.coordination.RowKeys;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leases of all locks and claims, by the keys of their rows. Thread-safe, but only {@link
 * #tryRestart} may be called without the coordination lock.
 */
final class Leases {
  /*
  As for the leases of the etcd API, only the leader knows a deadline, by its monotonic clock, and a
  renewal commits nothing. A new leader starts each lease anew. It was elected after the last
  renewal was sent, so no lease ends early.

  That would double a lease of a day, and a daily task would miss its next run. So the renewals of a
  long lease are stored, and a new leader goes by their time.
  */

  /** The longest lease whose renewals are not stored, and the allowance for differing clocks. */
  private static final Duration SHORT = Duration.ofMinutes(1);

  private final String storeId;
  private final DeadlineTable<Key> deadlines;
  private final Map<Key, Lease> byRow = new HashMap<>();
  private final Map<String, Set<Key>> byRequest = new HashMap<>();

  /** A lease with its deadline. */
  record Held(Key row, Lease lease, Deadline<Key> deadline) {}

  Leases(StoreId storeId, CallerQuota quota, LongSupplier nanoTime) {
    this.storeId = storeId.text();
    this.deadlines = new DeadlineTable<>(quota, nanoTime);
  }

  /** Takes over the stored leases. Those from before a restore have expired. */
  synchronized void load(CoordinationTable table, long nowMs, ClockGap gap) {
    for (Key kind : List.of(RowKeys.CLAIMS, RowKeys.LOCKS)) {
      table
          .scan(KeyRange.prefix(kind), Integer.MAX_VALUE)
          .forEach(
              (row, value) -> {
                Lease lease = Lease.decode(value);
                start(
                    row,
                    lease,
                    lease.storeId().equals(storeId)
                        ? leftAtTakeover(lease, nowMs, gap)
                        : Duration.ZERO);
              });
    }
  }

  /**
   * Returns the time that a stored lease has left. If the clock may be ahead, the lease lasts until
   * its next renewal, which a living holder sends after a third of the lease.
   */
  private static Duration leftAtTakeover(Lease lease, long nowMs, ClockGap gap) {
    long wholeMs = lease.duration().toMillis();
    long renewalMs =
        lease.storedMs() < gap.untilMs() ? lease.storedMs() + wholeMs / 3 - gap.without(nowMs) : 0;
    long byClockMs =
        Math.max(0, Math.max(renewalMs, lease.storedMs() + wholeMs - nowMs)) + SHORT.toMillis();
    return Duration.ofMillis(Math.min(wholeMs, byClockMs));
  }

  /** Returns the lease of a row, or null if there is none or it has expired. */
  synchronized @Nullable Held find(Key row) {
    Lease lease = byRow.get(row);
    Deadline<Key> deadline = deadlines.get(row);
    return lease != null && deadline != null && deadlines.left(deadline).isPositive()
        ? new Held(row, lease, deadline)
        : null;
  }

  /** Returns the unexpired lease of a row if the lease has this token, and otherwise null. */
  @Nullable Held find(Key row, long token) {
    Held held = find(row);
    return held != null && held.lease.token() == token ? held : null;
  }

  /** Returns the unexpired claims that a request has got in a queue. */
  synchronized List<Held> claimsOf(ResourceName queue, String requestId) {
    return byRequest.getOrDefault(requestId, Set.of()).stream()
        .filter(row -> row.startsWith(RowKeys.CLAIMS) && RowKeys.queueOf(row).equals(queue))
        .flatMap(row -> Stream.ofNullable(find(row)))
        .toList();
  }

  List<Key> expired(int limit) {
    return deadlines.overdue(limit);
  }

  Duration left(Held held) {
    return deadlines.left(held.deadline);
  }

  /**
   * Returns how many of the wanted leases a waiting request may get. The first lease takes over the
   * place of the request.
   */
  int roomFor(LeaseRequest waiting, int wanted) {
    return 1 + deadlines.quota().roomFor(waiting.callerId(), wanted - 1);
  }

  /** Grants a lease, and returns its token. An unexpired lease of the row keeps its token. */
  long grant(Draft draft, Key row, LeaseRequest request) {
    Held repeated = find(row);
    Invariant.check(
        repeated == null || repeated.lease.requestId().equals(request.id()),
        "a lease must have one holder");
    Lease lease =
        repeated == null
            ? new Lease(
                draft.token(),
                storeId,
                request.id(),
                request.owner(),
                draft.timeMs(),
                draft.timeMs(),
                request.lease(),
                request.callerId())
            : repeated.lease.renewed(draft.timeMs(), request.lease());
    store(draft, row, lease);
    return lease.token();
  }

  /**
   * Starts a lease anew, with a new duration unless that is null. Returns false if it has ended.
   */
  boolean renew(Draft draft, Key row, long token, @Nullable Duration duration) {
    if (tryRestart(row, token, duration)) {
      return true;
    }
    Held held = find(row, token);
    if (held != null) {
      Duration next = Objects.requireNonNullElse(duration, held.lease.duration());
      store(draft, row, held.lease.renewed(draft.timeMs(), next));
    }
    return held != null;
  }

  /**
   * Renews a lease if that needs no commit. An expired lease stays expired, so no draft is
   * contradicted.
   */
  synchronized boolean tryRestart(Key row, long token, @Nullable Duration duration) {
    Held held = find(row, token);
    return held != null
        && held.lease.duration().compareTo(SHORT) <= 0
        && (duration == null || duration.equals(held.lease.duration()))
        && deadlines.renew(row).isPositive();
  }

  void end(Draft draft, Key row) {
    draft.delete(row);
    draft.whenOrdered(() -> forget(row));
  }

  private void store(Draft draft, Key row, Lease lease) {
    draft.put(row, lease.encode());
    draft.whenOrdered(() -> start(row, lease, lease.duration()));
  }

  private synchronized void start(Key row, Lease lease, Duration left) {
    forget(row);
    byRow.put(row, lease);
    deadlines.start(row, lease.callerId(), lease.duration(), left);
    byRequest.computeIfAbsent(lease.requestId(), _ -> new TreeSet<>()).add(row);
  }

  private synchronized void forget(Key row) {
    Lease lease = byRow.remove(row);
    if (lease != null) {
      deadlines.remove(row);
      byRequest.computeIfPresent(
          lease.requestId(), (_, rows) -> rows.remove(row) && rows.isEmpty() ? null : rows);
    }
  }
}
