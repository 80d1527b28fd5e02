package io.varve.txn;

import io.varve.log.SortedWrites;
import io.varve.log.WriteSet;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives priority to transactions that keep conflicting, so that they do not starve. Thread-safe.
 */
final class KeyReservations {
  /*
   * Such a transaction reserves the keys that its failed attempts have used. Commits that write one
   * of them wait until it is ordered. Conflicts are checked as always, so isolation does not depend
   * on a reservation, which may lapse at any time.
   *
   * A transaction with a reservation waits only for older reservations, and no waiter holds the
   * commit lock or the turn of large commits. So waits form no cycle, and the oldest reservation
   * gets through.
   *
   * Waits are measured by the system's monotonic clock, by which threads park.
   */

  /** The open reservations, oldest first. */
  private final List<Reservation> open = new CopyOnWriteArrayList<>();

  private final ReadTimeClock readClock;
  private final Duration lifetime;

  /** Each reservation lapses after {@code lifetime}. */
  KeyReservations(ReadTimeClock readClock, Duration lifetime) {
    this.readClock = readClock;
    this.lifetime = lifetime;
  }

  /**
   * Returns a reservation without keys. The reservation takes its place in the queue when it
   * reserves its first keys.
   */
  Reservation create() {
    return new Reservation();
  }

  /** Returns a reservation older than {@code own} for which {@code writes} must wait, or null. */
  @Nullable Reservation blocking(WriteSet writes, @Nullable Reservation own) {
    return open.isEmpty() ? null : youngestBefore(own, other -> other.overlaps(writes));
  }

  /**
   * Returns the youngest blocking reservation. Waiting for the youngest reservation wakes the
   * waiter only once, because that reservation is released last.
   */
  private @Nullable Reservation youngestBefore(
      @Nullable Reservation own, Predicate<Reservation> wanted) {
    Reservation found = null;
    for (Reservation other : open) {
      if (other.equals(own)) {
        break;
      }
      if (other.nanosLeft() > 0 && wanted.test(other)) {
        found = other;
      }
    }
    return found;
  }

  /**
   * The priority of one transaction. Only the thread of the transaction changes and closes the
   * reservation, but any thread may wait for it.
   */
  final class Reservation implements AutoCloseable {
    private final CountDownLatch released = new CountDownLatch(1);
    private final long lapseNanos = System.nanoTime() + lifetime.toNanos();
    private volatile KeyRanges keys = KeyRanges.NONE;
    private ReadTimeClock.@Nullable Limit readTimeLimit;

    /**
     * Reserves {@code used} too, and waits for older reservations of these keys. If the transaction
     * {@code missedAnExpiry}, no key expires during its next attempt.
     */
    void prepareAttempt(List<KeyRange> used, boolean missedAnExpiry) throws InterruptedException {
      List<KeyRange> all = new ArrayList<>(keys.ranges());
      all.addAll(used);
      keys = KeyRanges.of(all);
      if (!open.contains(this)) {
        open.add(this);
      }
      boolean stopsTime = missedAnExpiry || readTimeLimit != null;
      releaseReadTime();
      Predicate<Reservation> rival = other -> keys.ranges().stream().anyMatch(other.keys::touch);
      for (Reservation older = youngestBefore(this, rival);
          older != null && nanosLeft() > 0;
          older = youngestBefore(this, rival)) {
        older.await(nanosLeft());
      }
      if (stopsTime && nanosLeft() > 0) {
        readTimeLimit = readClock.stop(Duration.ofNanos(nanosLeft()));
      }
    }

    /** Waits until this reservation is released or lapses, but for at most {@code maxNanos}. */
    void await(long maxNanos) throws InterruptedException {
      var _ = released.await(Math.min(maxNanos, nanosLeft()), TimeUnit.NANOSECONDS);
    }

    private long nanosLeft() {
      return lapseNanos - System.nanoTime();
    }

    private boolean overlaps(WriteSet writes) {
      return writes.deletedRanges().stream().anyMatch(keys::touch)
          || SortedWrites.near(writes.writes(), keys.span()).stream()
              .anyMatch(write -> keys.contains(write.key()));
    }

    private void releaseReadTime() {
      if (readTimeLimit != null) {
        readClock.release(readTimeLimit);
        readTimeLimit = null;
      }
    }

    /** Wakes the waiting commits. Idempotent. */
    @Override
    public void close() {
      open.remove(this);
      releaseReadTime();
      released.countDown();
    }
  }
}
