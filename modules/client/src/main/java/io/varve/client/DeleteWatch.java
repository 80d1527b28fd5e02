package io.varve.client;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Watches a key in the background, and ends as soon as the key is deleted or the watch fails.
 * Thread-safe.
 */
final class DeleteWatch implements AutoCloseable {
  /** Prevents a busy loop in a caller whose watches keep failing. */
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(500);

  private final String key;
  private final WatchStream events;
  private final CountDownLatch ended = new CountDownLatch(1);

  private DeleteWatch(String key, WatchStream events) {
    this.key = key;
    this.events = events;
  }

  /** Begins to watch a key that existed at {@code revision}. */
  static DeleteWatch start(HttpTransport transport, String key, long revision) {
    Watch commits = new Watch(transport, Scan.key(key)).after(revision).values(false);
    DeleteWatch watch = new DeleteWatch(key, commits.unconnected());
    BackgroundThreads.start("varve-lock", () -> watch.follow(transport.runtime()));
    return watch;
  }

  boolean isWaitingFor(String other) {
    return key.equals(other) && ended.getCount() > 0;
  }

  /**
   * Waits until the key is deleted or the watch fails, for example after a restore or because the
   * commit log was trimmed. Returns false if the timeout passes first.
   */
  boolean await(long timeoutNanos) throws InterruptedException {
    return ended.await(timeoutNanos, TimeUnit.NANOSECONDS);
  }

  private void follow(ClientRuntime runtime) {
    try {
      while (events.hasNext()) {
        if (events.next() instanceof WatchEvent.Commit commit && deletes(commit)) {
          return;
        }
      }
    } catch (VarveException e) {
      try {
        runtime.sleeper().sleep(PAUSE_AFTER_FAILURE);
      } catch (InterruptedException interrupt) {
        Thread.currentThread().interrupt();
      }
    } finally {
      ended.countDown();
      close();
    }
  }

  private static boolean deletes(WatchEvent.Commit commit) {
    return !commit.deletedRanges().isEmpty()
        || commit.changes().stream().anyMatch(WatchEvent.Change::deleted);
  }

  @Override
  public void close() {
    events.close();
  }
}
