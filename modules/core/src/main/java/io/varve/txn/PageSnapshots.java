package io.varve.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Revision;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.read.Snapshot;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * Keeps revisions readable for a while after a read, so that paginated reads see one consistent
 * state. Thread-safe.
 *
 * <p>All readers of a revision share one lease. If there are too many leases, the oldest lease ends
 * early. The revision of that lease can still be read until it is pruned.
 */
public final class PageSnapshots implements AutoCloseable {
  private final MvccStore store;
  private final long leaseNanos;
  private final int maxLeases;
  private final LongSupplier nanoTime;

  /** Ordered by deadline, since each lease lasts equally long from its last renewal. */
  @GuardedBy("this")
  private final SequencedMap<Revision, Lease> leases = new LinkedHashMap<>();

  private record Lease(Snapshot snapshot, long sinceNanos, long deadlineNanos) {}

  /**
   * Creates the leases on revisions of {@code store}. Each lease lasts for {@code lease}, and there
   * are at most {@code maxLeases} leases.
   */
  public PageSnapshots(MvccStore store, Duration lease, int maxLeases, LongSupplier nanoTime) {
    this.store = store;
    this.leaseNanos = lease.toNanos();
    this.maxLeases = maxLeases;
    this.nanoTime = nanoTime;
  }

  /**
   * Keeps {@code revision} readable for the duration of a lease from now on. If the revision cannot
   * be read now, throws the same error as a read of that revision.
   */
  public synchronized void renew(Revision revision) {
    Lease old = leases.remove(revision);
    Snapshot snapshot = old == null ? store.snapshotAt(revision) : old.snapshot();
    long now = nanoTime.getAsLong();
    long since = old == null ? now : old.sinceNanos();
    leases.put(revision, new Lease(snapshot, since, now + leaseNanos));
    while (leases.size() > maxLeases) {
      leases.sequencedValues().removeFirst().snapshot().close();
    }
  }

  /** Ends expired leases and returns how many. */
  public synchronized int expireOverdue() {
    int before = leases.size();
    long now = nanoTime.getAsLong();
    while (!leases.isEmpty() && now - leases.sequencedValues().getFirst().deadlineNanos() >= 0) {
      leases.sequencedValues().removeFirst().snapshot().close();
    }
    return before - leases.size();
  }

  /** Ends the leases of the revisions below {@code revision} early. */
  public synchronized void endBefore(long revision) {
    for (Revision leased : List.copyOf(leases.keySet())) {
      if (leased.value() < revision) {
        Objects.requireNonNull(leases.remove(leased)).snapshot().close();
      }
    }
  }

  /** Age of the oldest lease, renewals included; 0 if there is none. */
  public synchronized long oldestAgeNanos() {
    long now = nanoTime.getAsLong();
    return leases.values().stream().mapToLong(lease -> now - lease.sinceNanos()).max().orElse(0);
  }

  @Override
  public synchronized void close() {
    endBefore(Long.MAX_VALUE);
  }
}
