package io.varve.web.auth;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the audit lines of one kind, such as refusals, in an interval, so that no client can fill
 * the log or make the log drop its older files. Thread-safe.
 */
final class RefusalLimit {
  private static final int LINES_PER_SOURCE = 100;

  /** The maximum number of sources that are counted separately. Further sources share a count. */
  private static final int MAX_SOURCES = 20;

  @GuardedBy("this")
  private final Map<String, Refusals> bySource = new HashMap<>();

  private record Refusals(long count, AuditLine last) {}

  /**
   * Counts a line, and returns whether it is written. {@code origin} is a caller's id or an
   * address.
   */
  synchronized boolean admits(String origin, AuditLine line) {
    String source = origin;
    if (bySource.size() >= MAX_SOURCES && !bySource.containsKey(source)) {
      source = "";
    }
    Refusals all =
        bySource.merge(
            source, new Refusals(1, line), (before, _) -> new Refusals(before.count + 1, line));
    return all.count <= LINES_PER_SOURCE;
  }

  /** Ends the interval. Returns each source's last omitted line, with the omitted count. */
  synchronized List<AuditLine> endInterval() {
    List<AuditLine> summaries =
        bySource.values().stream()
            .filter(refusals -> refusals.count > LINES_PER_SOURCE)
            .map(refusals -> refusals.last.withCount(refusals.count - LINES_PER_SOURCE))
            .toList();
    bySource.clear();
    return summaries;
  }
}
