package io.varve.web.watch;

import io.varve.feed.ChangeFeed;
import io.varve.feed.FeedEndReason;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the watches on a node of a cluster that is not ready. Such a node may miss commits, and its
 * watchers could not distinguish missed commits from a quiet store. Used by one thread.
 */
public final class ReadinessMonitor {
  private static final Logger log = LoggerFactory.getLogger(ReadinessMonitor.class);

  private final BooleanSupplier isReady;
  private final Supplier<ChangeFeed> feed;
  private final long graceNanos;
  private final LongSupplier nanoTime;

  private boolean wasReady = true;
  private long unreadySinceNanos;

  /**
   * Monitors one node.
   *
   * @param feed returns the feed of the store in use
   * @param grace how long the node may be unready, for example during an election, without losing
   *     its watches
   */
  public ReadinessMonitor(
      BooleanSupplier isReady, Supplier<ChangeFeed> feed, Duration grace, LongSupplier nanoTime) {
    this.isReady = isReady;
    this.feed = feed;
    this.graceNanos = grace.toNanos();
    this.nanoTime = nanoTime;
  }

  /** Ends the open watches if the grace period is over. Must be called several times a second. */
  public void runOnce() {
    long now = nanoTime.getAsLong();
    if (wasReady) {
      unreadySinceNanos = now;
    }
    wasReady = isReady.getAsBoolean();
    if (!wasReady && now - unreadySinceNanos >= graceNanos) {
      int ended = feed.get().endOpenWatchers(FeedEndReason.NOT_READY);
      if (ended > 0) {
        log.warn(
            "This node has not been ready for {} ms, so it closes its {} watches. Their clients can"
                + " resume on another node",
            Duration.ofNanos(now - unreadySinceNanos).toMillis(),
            ended);
      }
    }
  }
}
