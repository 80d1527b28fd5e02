package io.varve.model.capacity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts how many of a limited number of places each caller holds. Each caller may take its {@link
 * CallerShare} of the places. The id of the anonymous caller is the empty string. Thread-safe.
 */
public final class CallerQuota {
  private final long limit;

  @GuardedBy("this")
  private final Map<String, Integer> byCaller = new HashMap<>();

  @GuardedBy("this")
  private int used;

  public CallerQuota(long limit) {
    this.limit = limit;
  }

  /** Returns whether the caller may take another place. */
  public synchronized boolean hasRoomFor(String callerId) {
    return roomFor(callerId, 1) == 1;
  }

  /** Returns how many of the wanted places the caller may take. */
  public synchronized int roomFor(String callerId, int wanted) {
    int own = byCaller.getOrDefault(callerId, 0);
    for (int taken = 0; taken < wanted; taken++) {
      long ownThen = (long) own + taken;
      if (!CallerShare.allows(callerId.isEmpty(), (long) used + taken, limit, () -> ownThen)) {
        return taken;
      }
    }
    return wanted;
  }

  /** Takes a place if the caller's share allows it, and returns whether a place was taken. */
  public synchronized boolean tryAdd(String callerId) {
    boolean hasRoom = hasRoomFor(callerId);
    if (hasRoom) {
      add(callerId);
    }
    return hasRoom;
  }

  /** Takes a place, even beyond the limit. */
  public synchronized void add(String callerId) {
    byCaller.merge(callerId, 1, Integer::sum);
    used++;
  }

  /** Gives back a place that the caller has taken. */
  public synchronized void remove(String callerId) {
    byCaller.computeIfPresent(callerId, (_, count) -> count == 1 ? null : count - 1);
    used--;
  }

  /** Returns the number of places that all callers hold. */
  public synchronized int used() {
    return used;
  }
}
