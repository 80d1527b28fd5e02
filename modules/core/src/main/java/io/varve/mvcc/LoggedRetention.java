package io.varve.mvcc;

import io.varve.commit.Watermarks;
import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.model.history.RetentionState;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Tracks the state of retention that results from the records of the log. Thread-safe. */
final class LoggedRetention {
  private final Watermarks watermarks;

  /**
   * The state in force and the states that are not visible yet, by the revisions of their records.
   */
  private final NavigableMap<Long, RetentionState> states = new TreeMap<>();

  private volatile long lastCommit;
  private volatile long lastErasure;

  /** Begins with the state that is stored with the {@code flushed} revision. */
  LoggedRetention(RetentionState stored, long flushed, Watermarks watermarks) {
    this.watermarks = watermarks;
    this.lastCommit = flushed;
    states.put(0L, stored);
  }

  /** Takes a record that is ordered or applied. Called under the commit lock. */
  void apply(LogRecord logged) {
    switch (logged) {
      case Commit _ -> lastCommit = logged.revision();
      case LogRecord.ErasureOrder _ -> lastErasure = logged.revision();
      case LogRecord.OfRetention change -> put(logged, change.applyTo(newest()));
      default -> {}
    }
  }

  private synchronized void put(LogRecord logged, RetentionState state) {
    states.put(logged.revision(), state);
    states.headMap(visible().getKey(), false).clear();
  }

  private Map.Entry<Long, RetentionState> visible() {
    return Objects.requireNonNull(states.floorEntry(watermarks.visible()));
  }

  /** The state of the last visible record, which no later leader can take back. */
  synchronized RetentionState inForce() {
    return visible().getValue();
  }

  /** The state of the last record, visible or not. */
  synchronized RetentionState newest() {
    return states.lastEntry().getValue();
  }

  /** No key was changed above this revision. */
  long lastCommit() {
    return lastCommit;
  }

  /**
   * The revision of the last erasure that was ordered or applied since the start; 0 if none was.
   */
  long lastErasure() {
    return lastErasure;
  }
}
