package io.varve.cluster.model;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * The wait of one request for a leader, and for that leader's response. The HTTP API and the etcd
 * API share it.
 *
 * @param startedNanos when the request arrived, by {@link System#nanoTime}
 */
public record LeaderWait(long startedNanos) {
  /** The shortest pause between two attempts. */
  public static final Duration MIN_PAUSE = Duration.ofMillis(20);

  /** How long to wait for a leader. This is longer than an election takes. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** How often the leader is checked while its response is late. */
  private static final long LATE_POLL_MS = 50;

  /** Begins the wait of a request that has just arrived. */
  public static LeaderWait begin() {
    return new LeaderWait(System.nanoTime());
  }

  public Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startedNanos);
  }

  /** Whether an election would have ended by now. */
  public boolean isOverdue() {
    return elapsed().compareTo(TIMEOUT) >= 0;
  }

  /** Returns the pause before the next attempt, which grows so that waiting requests stay cheap. */
  public Duration nextPause() {
    return Duration.ofMillis(Math.max(MIN_PAUSE.toMillis(), elapsed().toMillis() / 20));
  }

  /**
   * Waits for a response while {@code keepWaiting} holds, because a node that loses power sends no
   * error. Cancels a response that it gives up.
   *
   * @param firstPollMs the time until {@code keepWaiting} is first asked
   */
  public static <T> T forResponse(
      CompletableFuture<T> response, long firstPollMs, BooleanSupplier keepWaiting)
      throws IOException, InterruptedException {
    for (long waitMs = firstPollMs; ; waitMs = LATE_POLL_MS) {
      try {
        return response.get(waitMs, TimeUnit.MILLISECONDS);
      } catch (ExecutionException e) {
        throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
      } catch (TimeoutException _) {
        if (!keepWaiting.getAsBoolean()) {
          response.cancel(true);
          throw new IOException(
              "No response to the forwarded request: the leader timed out or changed.");
        }
      }
    }
  }
}
