package io.varve.log;

import java.util.List;

/**
 * The result of verifying a segment of the log.
 *
 * @param bytes the bytes that were read
 * @param damage the damaged parts, in order; empty if the segment is intact
 */
public record SegmentReport(long bytes, List<Damage> damage) {
  public static final SegmentReport NONE = new SegmentReport(0, List.of());

  /**
   * Damage at one position of the file, which makes the records above one revision and up to
   * another revision unreadable.
   */
  public record Damage(long position, long above, long upTo) {
    @Override
    public String toString() {
      return above == upTo
          ? "a header at byte %s is damaged, but no record is damaged.".formatted(position)
          : "revisions %s to %s cannot be read, from byte %s on."
              .formatted(above + 1, upTo, position);
    }
  }
}
