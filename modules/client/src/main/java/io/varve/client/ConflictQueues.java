package io.varve.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lets the transactions of a client that conflicted on one key retry in turn. Thread-safe. */
final class ConflictQueues {
  /*
   * Of the transactions that retry together, one commits and the others have worked in vain. Longer
   * pauses would avoid that, but favor newcomers, so that a few callers starve. Here they wait in
   * the order of their first conflict. The queues only save work: the server decides each commit.
   */
  private static final int STRIPES = 256;

  /** Bounds the wait behind slow work, or behind work that waits for this caller. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

  private final List<Lock> stripes =
      Stream.<Lock>generate(() -> new ReentrantLock(/* fair= */ true)).limit(STRIPES).toList();

  /**
   * Waits for the turn at the key of a conflict, and returns the lock that the caller must unlock.
   * Returns null if the conflict names no key, the wait is too long, or the thread is interrupted.
   */
  @Nullable Lock awaitTurn(Problem conflict) {
    if (conflict.member("conflicts") instanceof List<?> all
        && !all.isEmpty()
        && all.get(0) instanceof Map<?, ?> first) {
      Lock turn = stripes.get(Math.floorMod(Objects.hashCode(first.get("key")), STRIPES));
      try {
        return turn.tryLock(LONGEST_WAIT.toNanos(), TimeUnit.NANOSECONDS) ? turn : null;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    return null;
  }
}
