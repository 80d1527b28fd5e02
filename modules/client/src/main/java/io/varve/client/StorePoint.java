package io.varve.client;

import java.time.Instant;

/** A point in the history of a store, identified by a revision or by a time. Immutable. */
public sealed interface StorePoint {
  /**
   * Returns the point just after the commit of {@code revision}. Revision 0 stands for the empty
   * store.
   */
  static StorePoint of(long revision) {
    return new AtRevision(revision);
  }

  /** Returns the point just after the last commit that was made at or before {@code time}. */
  static StorePoint of(Instant time) {
    return new AtTime(time);
  }

  /** A point in history that is identified by a revision. */
  record AtRevision(long revision) implements StorePoint {
    /** Returns the revision in the format that the HTTP API expects. */
    @Override
    public String toString() {
      return Long.toString(revision);
    }
  }

  /** A point in history that is identified by a time. */
  record AtTime(Instant time) implements StorePoint {
    /** Returns the time in the format that the HTTP API expects. */
    @Override
    public String toString() {
      return time.toString();
    }
  }
}
