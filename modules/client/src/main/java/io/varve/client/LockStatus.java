package io.varve.client;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The holder and the waiters of a {@link VarveLock}, as they were read.
 *
 * @param holder the holder; null if the lock is free, or is passing to a waiter
 * @param since when the holder acquired the lock; null without a holder, or if that is pruned
 * @param expiresAt when the holder's lease ends unless it is renewed; null without a holder
 * @param waiters the owners that wait, in the order of their arrival
 */
public record LockStatus(
    VarveLock.@Nullable Holder holder,
    @Nullable Instant since,
    @Nullable Instant expiresAt,
    List<String> waiters) {
  public LockStatus {
    waiters = List.copyOf(waiters);
  }
}
