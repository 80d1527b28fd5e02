package io.varve.txn.coordination;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * What follows the failure of a job. The delay doubles with each failure. Up to a quarter is added
 * at random, so that jobs that have failed together do not return together.
 *
 * @param maxAttempts the number of failures after which the job is a dead letter
 */
public record Redelivery(int maxAttempts, Duration firstDelay, Duration maxDelay) {

  /** Ten attempts, with delays from 1 s to 5 min. */
  public static final Redelivery DEFAULT =
      new Redelivery(10, Duration.ofSeconds(1), Duration.ofMinutes(5));

  private static final int MAX_DOUBLINGS = 60;

  long delayMs(long failures) {
    double doubled =
        Math.scalb((double) firstDelay.toMillis(), (int) Math.min(failures - 1, MAX_DOUBLINGS));
    return Math.min(
        Math.round(doubled * ThreadLocalRandom.current().nextDouble(1, 1.25)), maxDelay.toMillis());
  }
}
