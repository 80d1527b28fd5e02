package io.varve.client.internal.http;

import io.varve.client.RetryPolicy;
import io.varve.client.internal.ClientRuntime;
import java.time.Duration;

/** Counts the attempts at one operation, and waits between the attempts. Not thread-safe. */
public final class Backoff {
  private static final int MAX_DOUBLINGS = 30;

  private final RetryPolicy policy;
  private final ClientRuntime runtime;
  private final long startNanos;
  private int attempts = 1;

  Backoff(RetryPolicy policy, ClientRuntime runtime) {
    this.policy = policy;
    this.runtime = runtime;
    this.startNanos = runtime.nanoTime().getAsLong();
  }

  /**
   * Waits until the next attempt is due, but no less than {@code atLeast}.
   *
   * @return true if the caller should make another attempt; false, without waiting, if the policy
   *     allows no more attempts or the thread is interrupted
   */
  public boolean pause(Duration atLeast) {
    Duration pause = nextPause();
    if (pause.compareTo(atLeast) < 0) {
      pause = atLeast;
    }
    if (attempts >= policy.attempts() || pause.compareTo(timeLeft()) > 0) {
      return false;
    }
    attempts++;
    try {
      runtime.sleeper().sleep(pause);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private Duration nextPause() {
    Duration whole = policy.firstPause().multipliedBy(1L << Math.min(attempts - 1, MAX_DOUBLINGS));
    if (whole.compareTo(policy.longestPause()) > 0) {
      whole = policy.longestPause();
    }
    double part = 1 - runtime.random().getAsDouble() / 2;
    return Duration.ofNanos(Math.round(whole.toNanos() * part));
  }

  private Duration timeLeft() {
    long usedNanos = runtime.nanoTime().getAsLong() - startNanos;
    return policy.totalTime().minusNanos(usedNanos);
  }
}
