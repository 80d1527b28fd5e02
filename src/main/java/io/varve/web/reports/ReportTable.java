package io.varve.web.reports;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.LimitErrors;
import io.varve.model.capacity.CallerShare;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * The newest report of each instance, in the leader's memory. Instances repeat their reports every
 * 5 s, so the table needs no disk, and a new leader soon has the same reports. Thread-safe.
 */
final class ReportTable {
  static final Duration TIME_TO_LIVE = Duration.ofSeconds(30);

  /** Within this time, every running instance reports, even if one of its attempts fails. */
  static final Duration ROUND = Duration.ofSeconds(10);

  static final int MAX_PER_CALLER = 1_000;

  private final LongSupplier nanoTime;
  private final long maxBytes;

  /** Oldest first. */
  @GuardedBy("this")
  private final SequencedMap<Instance, Row> rows = new LinkedHashMap<>();

  @GuardedBy("this")
  private final Map<String, Usage> byCaller = new HashMap<>();

  @GuardedBy("this")
  private long bytes;

  /**
   * A node that was not called for a round may have been a follower meanwhile, and begins to
   * collect anew.
   */
  @GuardedBy("this")
  private long collectingSinceNanos;

  @GuardedBy("this")
  private long calledNanos;

  private record Instance(String callerId, String name) {}

  private record Usage(int reports, long bytes) {}

  record Row(String author, ReportJson report, long receivedNanos) {}

  record Listing(List<Row> rows, boolean isComplete, long nowNanos) {}

  ReportTable(LongSupplier nanoTime, long maxBytes) {
    this.nanoTime = nanoTime;
    this.maxBytes = maxBytes;
    this.calledNanos = nanoTime.getAsLong() - ROUND.toNanos();
  }

  /**
   * Replaces the report of an instance. Throws {@code TOO_MANY_REQUESTS} if the caller has used up
   * its share.
   */
  synchronized void put(String callerId, String author, ReportJson report) {
    long now = advance();
    var instance = new Instance(callerId, report.instance());
    Row old = rows.get(instance);
    Usage own = byCaller.getOrDefault(callerId, new Usage(0, 0));
    boolean grows = old == null || report.heapBytes() > old.report.heapBytes();
    if ((old == null && own.reports >= MAX_PER_CALLER)
        || (grows && !CallerShare.allows(callerId.isEmpty(), bytes, maxBytes, own::bytes))) {
      throw LimitErrors.tooManyRequests(
          "This caller has reports of "
              + own.reports
              + " instances, and there is no room for more. Keep the name of an instance while it"
              + " runs.",
          own.reports,
          TIME_TO_LIVE.toMillis());
    }
    remove(instance);
    rows.put(instance, new Row(author, report, now));
    count(callerId, 1, report.heapBytes());
  }

  synchronized Listing list() {
    long now = advance();
    return new Listing(
        List.copyOf(rows.values()), now - collectingSinceNanos >= ROUND.toNanos(), now);
  }

  /** Removes the expired reports, and returns the time. */
  @GuardedBy("this")
  private long advance() {
    long now = nanoTime.getAsLong();
    if (now - calledNanos >= ROUND.toNanos()) {
      collectingSinceNanos = now;
    }
    calledNanos = now;
    while (!rows.isEmpty()
        && now - rows.firstEntry().getValue().receivedNanos >= TIME_TO_LIVE.toNanos()) {
      remove(rows.firstEntry().getKey());
    }
    return now;
  }

  @GuardedBy("this")
  private void remove(Instance instance) {
    Row row = rows.remove(instance);
    if (row != null) {
      count(instance.callerId, -1, -row.report.heapBytes());
    }
  }

  @GuardedBy("this")
  private void count(String callerId, int reports, long addedBytes) {
    bytes += addedBytes;
    byCaller.merge(
        callerId,
        new Usage(reports, addedBytes),
        (old, added) ->
            old.reports + added.reports == 0
                ? null
                : new Usage(old.reports + added.reports, old.bytes + added.bytes));
  }
}
