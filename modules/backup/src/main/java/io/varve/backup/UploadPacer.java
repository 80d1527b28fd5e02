package io.varve.backup;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Makes an upload yield to writers: while the store is busy, the upload pauses for as long as it
 * has worked. Used by one thread, except for {@link #cancel}.
 */
final class UploadPacer {
  /**
   * The commit rate below which the store does not count as busy, so that the upload does not
   * pause.
   */
  private static final long BUSY_COMMITS_PER_SECOND = 200;

  /**
   * The minimum period over which the commit rate is measured, so that there are enough commits to
   * count.
   */
  private static final Duration MIN_PERIOD = Duration.ofMillis(250);

  /**
   * The longest pause. If a file took longer than this to upload, the upload has mostly waited for
   * the network, which costs the writers nothing.
   */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

  private final LongSupplier revisions;
  private final LongSupplier nanoTime;
  private final CountDownLatch cancelled = new CountDownLatch(1);
  private long startNanos;
  private long startRevision;

  /**
   * Creates a pacer whose first period begins now. {@code revisions} returns the newest revision.
   */
  UploadPacer(LongSupplier revisions, LongSupplier nanoTime) {
    this.revisions = revisions;
    this.nanoTime = nanoTime;
    beginPeriod();
  }

  private void beginPeriod() {
    startNanos = nanoTime.getAsLong();
    startRevision = revisions.getAsLong();
  }

  /**
   * Pauses if a pause is due, and returns the planned length of the pause. An interrupt ends the
   * pause.
   */
  Duration pauseIfDue() {
    Duration worked = Duration.ofNanos(nanoTime.getAsLong() - startNanos);
    if (worked.compareTo(MIN_PERIOD) < 0) {
      return Duration.ZERO;
    }
    long commits = revisions.getAsLong() - startRevision;
    Duration pause = Duration.ZERO;
    if (commits >= BUSY_COMMITS_PER_SECOND * worked.toMillis() / 1000) {
      pause = worked.compareTo(MAX_PAUSE) < 0 ? worked : MAX_PAUSE;
      try {
        var _ = cancelled.await(pause.toNanos(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
    beginPeriod();
    return pause;
  }

  /** Ends the current pause, and makes later pauses return at once. */
  void cancel() {
    cancelled.countDown();
  }
}
