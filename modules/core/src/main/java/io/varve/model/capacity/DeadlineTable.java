package io.varve.model.capacity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when each lease expires unless it is renewed. Only the leader keeps the deadlines, in its
 * heap and on a monotonic clock. An overdue lease stays overdue until it is removed. Thread-safe.
 *
 * @param <K> the id of a lease
 */
public final class DeadlineTable<K extends Comparable<K>> {
  private final CallerQuota quota;
  private final LongSupplier nanoTime;
  private final long originNanos;

  @GuardedBy("this")
  private final Map<K, Deadline<K>> byId = new HashMap<>();

  @GuardedBy("this")
  private final NavigableSet<Deadline<K>> inOrder =
      new TreeSet<>(
          Comparator.<Deadline<K>>comparingLong(Deadline::atNanos).thenComparing(Deadline::id));

  /** The expiry of a lease. {@code atNanos} is measured from the creation of the table. */
  public record Deadline<K>(K id, String owner, long ttlNanos, long atNanos) {
    public Duration ttl() {
      return Duration.ofNanos(ttlNanos);
    }
  }

  /** Creates a table in which each lease takes a place of its owner in {@code quota}. */
  public DeadlineTable(CallerQuota quota, LongSupplier nanoTime) {
    this.quota = quota;
    this.nanoTime = nanoTime;
    this.originNanos = nanoTime.getAsLong();
  }

  public CallerQuota quota() {
    return quota;
  }

  /** Adds or replaces a lease, even beyond the quota. The lease expires after {@code left}. */
  public synchronized void start(K id, String owner, Duration ttl, Duration left) {
    long now = nowNanos();
    long atNanos = now + Math.min(left.toNanos(), Long.MAX_VALUE - now);
    var deadline = new Deadline<>(id, owner, ttl.toNanos(), atNanos);
    quota.add(owner); // first, so that no other caller takes the place of a renewed lease
    remove(id);
    byId.put(id, deadline);
    inOrder.add(deadline);
  }

  /** Restarts the full TTL of a lease and returns the TTL; zero if it is unknown or overdue. */
  public synchronized Duration renew(K id) {
    Deadline<K> deadline = byId.get(id);
    if (deadline == null || hasPassed(deadline)) {
      return Duration.ZERO;
    }
    start(deadline.id, deadline.owner, deadline.ttl(), deadline.ttl());
    return deadline.ttl();
  }

  public synchronized void remove(K id) {
    Deadline<K> deadline = byId.remove(id);
    if (deadline != null) {
      inOrder.remove(deadline);
      quota.remove(deadline.owner);
    }
  }

  public synchronized @Nullable Deadline<K> get(K id) {
    return byId.get(id);
  }

  public boolean isOverdue(K id) {
    Deadline<K> deadline = get(id);
    return deadline != null && hasPassed(deadline);
  }

  private boolean hasPassed(Deadline<K> deadline) {
    return deadline.atNanos <= nowNanos();
  }

  /** Returns the time until a deadline, which is not positive if the lease is overdue. */
  public Duration left(Deadline<K> deadline) {
    return Duration.ofNanos(deadline.atNanos - nowNanos());
  }

  /** Returns the ids of up to {@code limit} overdue leases. */
  public synchronized List<K> overdue(int limit) {
    return inOrder.stream().takeWhile(this::hasPassed).limit(limit).map(Deadline::id).toList();
  }

  /** Returns the ids of all leases, ordered by deadline. */
  public synchronized List<K> ids() {
    return inOrder.stream().map(Deadline::id).toList();
  }

  /** Returns the ids of the leases of one owner, ordered by deadline. */
  public synchronized List<K> idsOf(String owner) {
    return inOrder.stream()
        .filter(deadline -> deadline.owner.equals(owner))
        .limit(quota.usedBy(owner))
        .map(Deadline::id)
        .toList();
  }

  public synchronized int size() {
    return byId.size();
  }

  private long nowNanos() {
    return nanoTime.getAsLong() - originNanos;
  }
}
