package io.varve.cluster.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The revision and the commit time of the first record of recent terms. Two histories can part only
 * at such a record, so these times reveal a {@link DivergenceMarker} after prune has removed all
 * other times. Thread-safe.
 */
public final class TermStarts {
  static final int MAX_TERMS = 256;

  private static final int PAIR_BYTES = 2 * Long.BYTES;

  @GuardedBy("this")
  private final NavigableMap<Long, Long> timesMs = new TreeMap<>();

  @GuardedBy("this")
  private long lastTerm;

  TermStarts() {}

  /** Notes the first record of an applied entry, if the previous entry had another term. */
  synchronized void add(long term, long revision, long timeMs) {
    if (term != lastTerm) {
      lastTerm = term;
      timesMs.put(revision, timeMs);
      if (timesMs.size() > MAX_TERMS) {
        timesMs.pollFirstEntry();
      }
    }
  }

  /**
   * Returns a time before which {@code revision} was not committed, in ms since 1970; 0 if none is
   * known.
   */
  public synchronized long earliestTimeMsOf(long revision) {
    Map.Entry<Long, Long> start = timesMs.floorEntry(revision);
    return start == null ? 0 : start.getValue();
  }

  /** Returns the last recorded start at or before {@code revision}; 0 if none is known. */
  public synchronized long startOf(long revision) {
    return Objects.requireNonNullElse(timesMs.floorKey(revision), 0L);
  }

  /** Returns the commit time of {@code revision} if it is a recorded start, and otherwise 0. */
  public synchronized long timeMsOf(long revision) {
    return timesMs.getOrDefault(revision, 0L);
  }

  /** Returns the row of a position, followed by the starts. */
  synchronized byte[] toRow(AppliedIndex position) {
    ByteBuffer row =
        ByteBuffer.allocate(AppliedIndex.ROW_BYTES + timesMs.size() * PAIR_BYTES)
            .put(position.toRow());
    timesMs.forEach((revision, timeMs) -> row.putLong(revision).putLong(timeMs));
    return row.array();
  }

  /**
   * Replaces the starts with those in a row of {@link #toRow}, or with none if {@code row} is null.
   */
  synchronized void load(byte @Nullable [] row) {
    timesMs.clear();
    lastTerm = 0;
    if (row != null) {
      ByteBuffer pairs = ByteBuffer.wrap(row).position(AppliedIndex.ROW_BYTES);
      while (pairs.remaining() >= PAIR_BYTES) {
        timesMs.put(pairs.getLong(), pairs.getLong());
      }
    }
  }
}
