package io.varve.log.segment;

import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Maps the records of a segment to their positions, with about one entry every 64 KiB. The writer
 * adds entries as it writes, and cursors add them as they read segments that were written before
 * this start. Thread-safe.
 */
final class SegmentIndex {
  private static final long STEP_BYTES = 1 << 16;

  /** Maps the revision before the first record of a batch to the position of the batch. */
  private final NavigableMap<Long, Long> positions = new ConcurrentSkipListMap<>();

  SegmentIndex(long base) {
    positions.put(base, (long) SegmentHeader.BYTES);
  }

  /**
   * The position from which to look for the first record above {@code revision}, which is in the
   * segment.
   */
  long floor(long revision) {
    Map.Entry<Long, Long> entry = positions.floorEntry(revision);
    return entry == null ? SegmentHeader.BYTES : entry.getValue();
  }

  /** Notes that the batch at {@code position} begins after record {@code previous}. */
  void note(long previous, long position) {
    Map.Entry<Long, Long> below = positions.floorEntry(previous);
    if (below != null && position - below.getValue() < STEP_BYTES) {
      return;
    }
    Map.Entry<Long, Long> above = positions.ceilingEntry(previous);
    if (above == null || above.getValue() - position >= STEP_BYTES) {
      positions.put(previous, position);
    }
  }
}
