package io.varve.log.segment;

/**
 * A place between two batches of a segment.
 *
 * @param position the offset in the file
 * @param revision the revision of the last record before this position
 * @param timeMs the time of that record
 */
record LogPosition(long position, long revision, long timeMs) {
  /** The place before the first batch of a segment. */
  static LogPosition startOf(SegmentHeader header) {
    return new LogPosition(SegmentHeader.BYTES, header.base(), header.baseTimeMs());
  }
}
