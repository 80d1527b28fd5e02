package io.varve.client;

import java.time.Instant;

/** A point in the history of a store: a revision, or a time. Immutable. */
public sealed interface StorePoint {
  /** Returns the point after the commit of {@code revision}; 0 stands for the empty store. */
  static StorePoint of(long revision) {
    return new AtRevision(revision);
  }

  /** Returns the point after the last commit at or before {@code time}. */
  static StorePoint of(Instant time) {
    return new AtTime(time);
  }

  /** A point that is given by a revision. */
  record AtRevision(long revision) implements StorePoint {
    /** Returns the revision, as the API takes it. */
    @Override
    public String toString() {
      return Long.toString(revision);
    }
  }

  /** A point that is given by a time. */
  record AtTime(Instant time) implements StorePoint {
    /** Returns the time, as the API takes it. */
    @Override
    public String toString() {
      return time.toString();
    }
  }
}
