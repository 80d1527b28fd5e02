package io.varve.log.segment;

/**
 * A place between two batches of a segment.
 *
 * @param position where it is in the file
 * @param revision the revision of the last record before it
 * @param timeMs the time of that record
 */
record LogPosition(long position, long revision, long timeMs) {
  /** The place before the first batch of a segment. */
  static LogPosition startOf(SegmentHeader header) {
    return new LogPosition(SegmentHeader.BYTES, header.base(), header.baseTimeMs());
  }
}
