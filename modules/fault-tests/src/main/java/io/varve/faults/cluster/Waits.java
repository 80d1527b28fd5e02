package io.varve.faults.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for times and conditions. An interrupt becomes an {@link IllegalStateException}. */
public final class Waits {
  /** Longer than a slow machine takes to start a node. */
  public static final Duration PATIENCE = Duration.ofMinutes(4);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private Waits() {}

  /** Polls a condition; throws {@link IllegalStateException} after {@link #PATIENCE}. */
  public static void await(String what, BooleanSupplier condition) {
    if (!holdsWithin(PATIENCE, condition)) {
      throw timeout(what);
    }
  }

  /** Polls until there is a result; throws as {@link #await} does. */
  static <T> T awaitResult(String what, Supplier<Optional<T>> attempt) {
    return resultWithin(PATIENCE, attempt).orElseThrow(() -> timeout(what));
  }

  private static IllegalStateException timeout(String what) {
    return new IllegalStateException("Waited " + PATIENCE.toSeconds() + " s for " + what + ".");
  }

  /** Polls until there is a result, or the time is over. */
  static <T> Optional<T> resultWithin(Duration limit, Supplier<Optional<T>> attempt) {
    List<T> found = new ArrayList<>();
    var _ = holdsWithin(limit, () -> attempt.get().map(found::add).isPresent());
    return found.stream().findFirst();
  }

  /** Polls a condition, and returns whether it came true in time. */
  public static boolean holdsWithin(Duration limit, BooleanSupplier condition) {
    long beganNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (since(beganNanos).compareTo(limit) > 0) {
        return false;
      }
      sleep(POLL_INTERVAL);
    }
    return true;
  }

  public static Duration since(long nanoTime) {
    return Duration.ofNanos(System.nanoTime() - nanoTime);
  }

  public static void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("The run was interrupted.", e);
    }
  }
}
