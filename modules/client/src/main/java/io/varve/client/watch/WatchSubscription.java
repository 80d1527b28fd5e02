package io.varve.client.watch;

import io.varve.client.internal.BackgroundThreads;
import java.util.concurrent.Flow;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the commits of a stream to a subscriber, but never more commits than the subscriber has
 * requested.
 */
final class WatchSubscription implements Flow.Subscription {
  private final WatchStream events;
  private final Flow.Subscriber<? super WatchEvent.Commit> subscriber;

  /** Gets a permit after each change of the following fields. */
  private final Semaphore changes = new Semaphore(0);

  /** Commits that were requested and not delivered yet. */
  private final AtomicLong demand = new AtomicLong();

  private volatile @Nullable IllegalArgumentException misuse;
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
        if (events.next() instanceof WatchEvent.Commit commit && !isCancelled) {
          demand.decrementAndGet();
          subscriber.onNext(commit);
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

  /** Waits until a commit is requested; false once the subscription is canceled. */
  private boolean awaitDemand() {
    changes.drainPermits();
    while (demand.get() == 0 && !isCancelled && misuse == null) {
      changes.acquireUninterruptibly();
    }
    if (misuse != null) {
      throw misuse;
    }
    return !isCancelled;
  }

  @Override
  public void request(long count) {
    if (count <= 0) {
      misuse = new IllegalArgumentException("request must be positive: " + count);
    } else {
      demand.updateAndGet(open -> open + count < 0 ? Long.MAX_VALUE : open + count);
    }
    changes.release();
  }

  @Override
  public void cancel() {
    isCancelled = true;
    changes.release();
    events.close();
  }
}
