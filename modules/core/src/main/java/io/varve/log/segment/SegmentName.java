package io.varve.log.segment;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a segment file: sequence and base revision in decimal digits, so that files sort in
 * the order of the log. The header contains both numbers too, and must agree with the name.
 *
 * @param sequence the sequence number of the segment
 * @param base the revision of the last record before it
 */
record SegmentName(long sequence, long base) {
  private static final Pattern NAME = Pattern.compile("([0-9]{12})-([0-9]{16})\\.log");

  /** The suffix of files that are not part of the log; a start removes them. */
  static final String TEMPORARY = ".tmp";

  /** Parses a file name, or returns null if the name is not the name of a segment. */
  static @Nullable SegmentName parse(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        ? new SegmentName(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)))
        : null;
  }

  static String of(SegmentHeader header) {
    return new SegmentName(header.sequence(), header.base()).text();
  }

  String text() {
    return String.format(Locale.ROOT, "%012d-%016d.log", sequence, base);
  }
}
