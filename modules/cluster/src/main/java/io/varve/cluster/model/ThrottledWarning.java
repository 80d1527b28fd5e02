package io.varve.cluster.model;

import java.time.Duration;
import org.slf4j.Logger;

/**
 * Logs the failure of a periodic task once, and again only when the message changes. A message that
 * keeps changing, such as a message that contains a duration, is logged twice a minute. Not
 * thread-safe.
 */
public final class ThrottledWarning {
  private static final long MIN_PAUSE_NANOS = Duration.ofSeconds(30).toNanos();

  private final Logger log;
  private String last = "";
  private long lastNanos;

  /** Creates a warning that is written to {@code log}. */
  public ThrottledWarning(Logger log) {
    this.log = log;
  }

  /**
   * Logs {@code message}, unless it repeats the last message or follows the last message too soon.
   */
  public void log(String message) {
    long now = System.nanoTime();
    if (last.isEmpty() || (!message.equals(last) && now - lastNanos >= MIN_PAUSE_NANOS)) {
      log.warn("{}", message);
      last = message;
      lastNanos = now;
    }
  }

  /** Records that the task has succeeded, so that the next failure is logged. */
  public void clear() {
    last = "";
  }
}
