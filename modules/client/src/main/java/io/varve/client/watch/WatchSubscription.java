package io.varve.client.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.internal.BackgroundThreads;
import java.util.concurrent.Flow;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the commits of a stream to a subscriber, but never more commits than the subscriber has
 * requested.
 */
final class WatchSubscription implements Flow.Subscription {
  private final WatchStream events;
  private final Flow.Subscriber<? super WatchEvent.Commit> subscriber;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /** Commits that were requested and not delivered yet. */
  @GuardedBy("lock")
  private long demand;

  @GuardedBy("lock")
  private @Nullable IllegalArgumentException misuse;

  /** Whether the subscription is canceled. This field is written only while the lock is held. */
  private volatile boolean isCancelled;

  WatchSubscription(WatchStream events, Flow.Subscriber<? super WatchEvent.Commit> subscriber) {
    this.events = events;
    this.subscriber = subscriber;
  }

  void start() {
    BackgroundThreads.start("varve-watch", this::run);
  }

  private void run() {
    try (events) {
      try {
        events.connect();
      } finally {
        // onSubscribe must precede every other signal, even the failure to connect.
        subscriber.onSubscribe(this);
      }
      while (awaitDemand() && events.hasNext()) {
        if (events.next() instanceof WatchEvent.Commit commit) {
          deliver(commit);
        }
      }
      if (!isCancelled) {
        subscriber.onComplete();
      }
    } catch (RuntimeException e) {
      if (!isCancelled) {
        subscriber.onError(e);
      }
    }
  }

  private void deliver(WatchEvent.Commit commit) {
    lock.lock();
    try {
      if (isCancelled) {
        return;
      }
      demand--;
    } finally {
      lock.unlock();
    }
    subscriber.onNext(commit);
  }

  /** Waits until a commit is requested; false once the subscription is canceled. */
  private boolean awaitDemand() {
    lock.lock();
    try {
      while (demand == 0 && !isCancelled && misuse == null) {
        changed.awaitUninterruptibly();
      }
      if (misuse != null) {
        throw misuse;
      }
      return !isCancelled;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void request(long count) {
    lock.lock();
    try {
      if (count <= 0) {
        misuse = new IllegalArgumentException("request must be positive: " + count);
      } else {
        demand = demand + count < 0 ? Long.MAX_VALUE : demand + count;
      }
      changed.signal();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void cancel() {
    lock.lock();
    try {
      isCancelled = true;
      changed.signal();
    } finally {
      lock.unlock();
    }
    events.close();
  }
}
