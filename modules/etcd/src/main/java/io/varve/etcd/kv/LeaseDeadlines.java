package io.varve.etcd.kv;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.etcd.store.Lease;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when each lease expires unless it is renewed. Only the leader keeps the deadlines, in its
 * heap and on a monotonic clock. An overdue lease stays overdue until it is removed. Thread-safe.
 */
final class LeaseDeadlines {
  private final LongSupplier nanoTime;
  private final long originNanos;

  @GuardedBy("this")
  private final Map<Long, Deadline> byId = new HashMap<>();

  @GuardedBy("this")
  private final NavigableSet<Deadline> inOrder =
      new TreeSet<>(Comparator.comparingLong(Deadline::atMs).thenComparingLong(Deadline::id));

  @GuardedBy("this")
  private final Map<String, Integer> countByOwner = new HashMap<>();

  /** The expiry of a lease. {@code atMs} is measured from the creation of the enclosing object. */
  record Deadline(long id, long ttlSeconds, String owner, long atMs) {}

  LeaseDeadlines(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.originNanos = nanoTime.getAsLong();
  }

  /** Sets the deadline of a lease to its full TTL from now. */
  void start(Lease lease) {
    start(lease.id(), lease.ttlSeconds(), lease.owner().intern()); // few owners have many leases
  }

  private synchronized void start(long id, long ttlSeconds, String owner) {
    remove(id);
    countByOwner.merge(owner, 1, Integer::sum);
    Deadline deadline =
        new Deadline(id, ttlSeconds, owner, nowMs() + TimeUnit.SECONDS.toMillis(ttlSeconds));
    byId.put(id, deadline);
    inOrder.add(deadline);
  }

  /** Renews a lease and returns its TTL in seconds; 0 if it is unknown or overdue. */
  synchronized long renew(long id) {
    Deadline deadline = byId.get(id);
    if (deadline == null || isOverdue(deadline)) {
      return 0;
    }
    start(id, deadline.ttlSeconds(), deadline.owner());
    return deadline.ttlSeconds();
  }

  synchronized void remove(long id) {
    Deadline deadline = byId.remove(id);
    if (deadline != null) {
      inOrder.remove(deadline);
      countByOwner.computeIfPresent(deadline.owner(), (_, count) -> count == 1 ? null : count - 1);
    }
  }

  synchronized @Nullable Deadline get(long id) {
    return byId.get(id);
  }

  boolean isOverdue(long id) {
    Deadline deadline = get(id);
    return deadline != null && isOverdue(deadline);
  }

  /**
   * Whether a deadline has passed. The deadline and the current time are both rounded down to
   * milliseconds, so the current time must be strictly later.
   */
  private boolean isOverdue(Deadline deadline) {
    return nowMs() > deadline.atMs();
  }

  /** Returns the number of whole seconds until the deadline. */
  long remainingSeconds(Deadline deadline) {
    return Math.max(0, (deadline.atMs() - nowMs() - 1) / 1000);
  }

  /** Returns the ids of up to {@code limit} overdue leases. */
  synchronized List<Long> overdue(int limit) {
    return inOrder.stream().takeWhile(this::isOverdue).limit(limit).map(Deadline::id).toList();
  }

  /** Returns the ids of all leases, ordered by deadline. */
  synchronized List<Long> ids() {
    return inOrder.stream().map(Deadline::id).toList();
  }

  /** Returns the ids of the leases of one owner, ordered by deadline. */
  synchronized List<Long> idsOf(String owner) {
    return inOrder.stream()
        .filter(deadline -> deadline.owner().equals(owner))
        .limit(countOf(owner))
        .map(Deadline::id)
        .toList();
  }

  synchronized int countOf(String owner) {
    return countByOwner.getOrDefault(owner, 0);
  }

  synchronized int size() {
    return byId.size();
  }

  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - originNanos);
  }
}
