package io.varve.model.capacity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts how much of a limited amount, such as places or bytes, each caller holds. Each caller may
 * take its {@link CallerShare} of the amount. The id of the anonymous caller is the empty string.
 * Thread-safe.
 */
public final class CallerQuota {
  private final long limit;
  private final long maxPerCaller;

  @GuardedBy("this")
  private final Map<String, Long> byCaller = new HashMap<>();

  @GuardedBy("this")
  private long used;

  public CallerQuota(long limit) {
    this(limit, limit);
  }

  /** Creates a quota in which no caller, not even the anonymous one, exceeds a fixed maximum. */
  public CallerQuota(long limit, long maxPerCaller) {
    this.limit = limit;
    this.maxPerCaller = maxPerCaller;
  }

  /** Returns whether the caller may take another place. */
  public boolean hasRoomFor(String callerId) {
    return allows(callerId, 1);
  }

  /** Returns how many of the wanted places the caller may take. */
  public synchronized int roomFor(String callerId, int wanted) {
    for (int taken = 0; taken < wanted; taken++) {
      if (!allows(callerId, taken + 1L)) {
        return taken;
      }
    }
    return wanted;
  }

  /** Returns whether the caller could still take the last unit of {@code amount}. */
  private synchronized boolean allows(String callerId, long amount) {
    long own = usedBy(callerId) + amount - 1;
    return own < maxPerCaller
        && CallerShare.allows(callerId.isEmpty(), used + amount - 1, limit, () -> own);
  }

  /** Takes a place if the caller's share allows it, and returns whether a place was taken. */
  public boolean tryAdd(String callerId) {
    return tryAdd(callerId, 1);
  }

  /** Takes all of {@code amount} or nothing, and returns whether the amount was taken. */
  public synchronized boolean tryAdd(String callerId, long amount) {
    boolean hasRoom = allows(callerId, amount);
    if (hasRoom) {
      add(callerId, amount);
    }
    return hasRoom;
  }

  /** Takes a place, even beyond the limit. */
  public void add(String callerId) {
    add(callerId, 1);
  }

  /** Takes an amount, even beyond the limit. A negative amount gives back what was taken. */
  public synchronized void add(String callerId, long amount) {
    byCaller.merge(callerId, amount, (own, more) -> own + more == 0 ? null : own + more);
    used += amount;
  }

  /** Gives back a place that the caller has taken. */
  public void remove(String callerId) {
    add(callerId, -1);
  }

  /** Returns the amount that all callers hold. */
  public synchronized long used() {
    return used;
  }

  /** Returns the amount that one caller holds. */
  public synchronized long usedBy(String callerId) {
    return byCaller.getOrDefault(callerId, 0L);
  }
}
