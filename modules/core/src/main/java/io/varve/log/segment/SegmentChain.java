package io.varve.log.segment;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The segments of a log, oldest first. There is always at least one segment. One thread at a time
 * changes the chain, and any thread may read it.
 */
final class SegmentChain {
  private volatile List<Segment> segments;

  SegmentChain(List<Segment> segments) {
    this.segments = List.copyOf(segments);
  }

  List<Segment> all() {
    return segments;
  }

  Segment first() {
    return segments.getFirst();
  }

  Segment last() {
    return segments.getLast();
  }

  synchronized void add(Segment segment) {
    List<Segment> more = new ArrayList<>(segments);
    more.add(segment);
    segments = List.copyOf(more);
  }

  synchronized void removeFirst() {
    segments = segments.subList(1, segments.size()).stream().toList();
  }

  /**
   * The segment that holds the first record above {@code revision}, or will hold it; null if it was
   * removed.
   */
  @Nullable Segment holding(long revision) {
    List<Segment> current = segments;
    for (int i = current.size() - 1; i >= 0; i--) {
      if (current.get(i).header().base() <= revision) {
        return current.get(i);
      }
    }
    return null;
  }

  /** Whether this segment was not removed. */
  boolean has(Segment segment) {
    return segments.contains(segment);
  }

  /**
   * Returns the segment that follows the given segment, or null if the given segment is the last
   * segment or was removed.
   */
  @Nullable Segment after(Segment segment) {
    List<Segment> current = segments;
    int i = current.indexOf(segment);
    return i < 0 || i + 1 == current.size() ? null : current.get(i + 1);
  }
}
