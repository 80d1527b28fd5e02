package io.varve.etcd.kv;

import com.google.errorprone.annotations.concurrent.GuardedBy;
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
 * When each lease ends unless it is renewed. Only the leader has them, in its heap and on a
 * monotonic clock. A lease that is overdue stays so until it is removed. Thread-safe.
 */
final class LeaseDeadlines {
  private final LongSupplier nanoTime;
  private final long originNanos;

  @GuardedBy("this")
  private final Map<Long, Deadline> byId = new HashMap<>();

  @GuardedBy("this")
  private final NavigableSet<Deadline> inOrder =
      new TreeSet<>(Comparator.comparingLong(Deadline::atMs).thenComparingLong(Deadline::id));

  /** The end of a lease; {@code atMs} counts from the creation of this object. */
  record Deadline(long id, long ttlSeconds, long atMs) {}

  LeaseDeadlines(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.originNanos = nanoTime.getAsLong();
  }

  /** Gives a lease its whole TTL from now on. */
  synchronized void start(long id, long ttlSeconds) {
    remove(id);
    Deadline deadline =
        new Deadline(id, ttlSeconds, nowMs() + TimeUnit.SECONDS.toMillis(ttlSeconds));
    byId.put(id, deadline);
    inOrder.add(deadline);
  }

  /** Renews a lease and returns its TTL in seconds; 0 if it is unknown or overdue. */
  synchronized long renew(long id) {
    Deadline deadline = byId.get(id);
    if (deadline == null || isOverdue(deadline)) {
      return 0;
    }
    start(id, deadline.ttlSeconds());
    return deadline.ttlSeconds();
  }

  synchronized void remove(long id) {
    Deadline deadline = byId.remove(id);
    if (deadline != null) {
      inOrder.remove(deadline);
    }
  }

  synchronized @Nullable Deadline get(long id) {
    return byId.get(id);
  }

  boolean isOverdue(long id) {
    Deadline deadline = get(id);
    return deadline != null && isOverdue(deadline);
  }

  /** Both times are rounded down, so only a later millisecond is certainly past the deadline. */
  private boolean isOverdue(Deadline deadline) {
    return nowMs() > deadline.atMs();
  }

  /** The whole seconds that are left. */
  long remainingSeconds(Deadline deadline) {
    return Math.max(0, (deadline.atMs() - nowMs() - 1) / 1000);
  }

  /** Returns the ids of up to {@code limit} overdue leases. */
  synchronized List<Long> overdue(int limit) {
    return inOrder.stream().takeWhile(this::isOverdue).limit(limit).map(Deadline::id).toList();
  }

  /** Returns all ids, by their deadlines. */
  synchronized List<Long> ids() {
    return inOrder.stream().map(Deadline::id).toList();
  }

  synchronized int size() {
    return byId.size();
  }

  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - originNanos);
  }
}
