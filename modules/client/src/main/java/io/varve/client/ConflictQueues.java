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

/**
 * Makes the transactions of one client retry one at a time if they conflicted on the same key.
 * Thread-safe.
 */
final class ConflictQueues {
  /*
   * If several transactions retry at the same time, only one of them commits, and the work of the
   * others is wasted. Longer pauses would avoid that waste, but would favor newly arriving
   * transactions, so that a few callers would starve. With these queues, the transactions retry in
   * the order of their first conflict. The queues only save work, because the server still decides
   * each commit.
   */
  private static final int STRIPES = 256;

  /**
   * Limits how long a transaction waits for its turn, because the transaction ahead may be slow, or
   * may itself be waiting for this caller.
   */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

  private final List<Lock> stripes =
      Stream.<Lock>generate(() -> new ReentrantLock(/* fair= */ true)).limit(STRIPES).toList();

  /**
   * Waits until it is the caller's turn to retry on the key of {@code conflict}, and returns a lock
   * that the caller must unlock. Returns null if the conflict names no key, if the wait times out,
   * or if the thread is interrupted.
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
