package io.varve.txn.interactive;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Key;
import io.varve.model.capacity.CallerQuota;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets the transactions that compete for a key run one at a time, in order of arrival. Thread-safe.
 */
final class KeyTurns {
  /*
   * Of several transactions that update a key at the same time, only one commits, and the work of the
   * others is wasted. Turns only save that work. Conflicts are checked as always, so a turn may be
   * refused or lost at any time. A transaction has at most one turn, so waits form no cycle.
   *
   * Unlike a reservation, a turn never delays a commit, because its holder is a remote client that
   * may be slow or dead. The waiting threads evict such a holder themselves, without a timer.
   */
  private final long holdNanos;
  private final CallerQuota waiting;

  /** The turns of each key. The first turn of a queue is its holder, and no queue is empty. */
  @GuardedBy("this")
  private final Map<Key, SequencedSet<Turn>> queues = new HashMap<>();

  /**
   * A holder loses its turn to the next waiter after a {@link TurnTimeout}, which begins at {@code
   * hold}.
   */
  KeyTurns(int maxWaiting, Duration hold) {
    this.waiting = new CallerQuota(maxWaiting);
    this.holdNanos = hold.toNanos();
  }

  /**
   * Waits for a turn, which the caller must release. Returns null if the wait times out, or if
   * {@code owner} has too many waiting calls.
   */
  @Nullable Turn await(String owner, Key key, Duration maxWait) throws InterruptedException {
    if (!waiting.tryAdd(owner)) {
      return null;
    }
    Turn turn = enqueue(key);
    boolean isGranted = false;
    try {
      isGranted = turn.awaitGrant(System.nanoTime() + maxWait.toNanos());
      return isGranted ? turn : null;
    } finally {
      waiting.remove(owner);
      if (!isGranted) {
        turn.release();
      }
    }
  }

  /** Returns the number of keys whose turn is held. */
  synchronized int size() {
    return queues.size();
  }

  private synchronized Turn enqueue(Key key) {

    SequencedSet<Turn> queue = queues.computeIfAbsent(key, _ -> new LinkedHashSet<>());
    Turn turn =
        new Turn(key, queue.isEmpty() ? new TurnTimeout(holdNanos) : queue.getFirst().timeout);
    queue.add(turn);
    queue.getFirst().grant();
    return turn;
  }

  private synchronized void remove(Turn turn) {
    SequencedSet<Turn> queue = queues.get(turn.key);
    if (queue == null || !queue.remove(turn)) {
      return;
    }
    if (queue.isEmpty()) {
      queues.remove(turn.key);
    } else {
      queue.getFirst().grant();
    }
  }

  /**
   * Evicts an overdue holder ahead of {@code waiter}, and returns the nanoseconds until the next
   * check.
   */
  private synchronized long evictIfOverdue(Turn waiter) {
    if (waiter.isGranted()) {
      return 0;
    }
    Turn holder = Objects.requireNonNull(queues.get(waiter.key)).getFirst();
    long leftNanos = holder.grantedNanos + holder.timeout.nanos() - System.nanoTime();
    if (leftNanos <= 0) {
      holder.timeout.noteEvicted();
      remove(holder);
    }
    return leftNanos;
  }

  /** The place of one transaction in the queue of a key. */
  final class Turn {
    private final Key key;
    private final CountDownLatch granted = new CountDownLatch(1);

    /**
     * Shared by the turns of a queue. This and the following fields are guarded by the enclosing
     * instance.
     */
    private final TurnTimeout timeout;

    private long grantedNanos;
    private boolean isReleased;

    private Turn(Key key, TurnTimeout timeout) {
      this.key = key;
      this.timeout = timeout;
    }

    private boolean isGranted() {
      return granted.getCount() == 0;
    }

    private void grant() {
      if (!isGranted()) {
        grantedNanos = System.nanoTime();
        granted.countDown();
      }
    }

    private boolean awaitGrant(long deadlineNanos) throws InterruptedException {
      do {
        long waitNanos = Math.min(evictIfOverdue(this), deadlineNanos - System.nanoTime());
        if (granted.await(waitNanos, TimeUnit.NANOSECONDS)) {
          return true;
        }
      } while (deadlineNanos - System.nanoTime() > 0);
      return false;
    }

    /** Leaves the queue, and wakes the next waiter if this turn was the holder. Idempotent. */
    void release() {
      synchronized (KeyTurns.this) {
        if (isGranted() && !isReleased) {
          timeout.noteReleased(System.nanoTime() - grantedNanos);
        }
        isReleased = true;
        remove(this);
      }
    }
  }
}
