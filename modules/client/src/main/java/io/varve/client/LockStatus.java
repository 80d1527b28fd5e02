package io.varve.client;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The holder and the waiters of a {@link VarveLock} at the time they were read.
 *
 * @param holder the holder, or null if the lock is free or is being handed over to a waiter
 * @param since the time at which the holder acquired the lock; null if there is no holder, or if
 *     the version with that time has been pruned
 * @param expiresAt the time at which the holder's lease ends unless it is renewed; null if there is
 *     no holder
 * @param waiters the owner names of the waiters, in the order of their arrival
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
