package io.varve.commit;

import java.time.Instant;
import java.time.InstantSource;

/**
 * A clock that shows the time of the newest commit. Stores of a cluster that have the same commits
 * agree on it, whatever their own clocks say. Written under the commit lock, and read by any
 * thread.
 */
public final class CommitClock implements InstantSource {
  private volatile long timeMs;

  public void reached(long commitTimeMs) {
    timeMs = commitTimeMs;
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(timeMs);
  }
}
