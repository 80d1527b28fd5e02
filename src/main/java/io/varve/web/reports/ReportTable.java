package io.varve.web.reports;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.LimitErrors;
import io.varve.model.capacity.CallerQuota;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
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
  private final CallerQuota reports = new CallerQuota(Long.MAX_VALUE, MAX_PER_CALLER);
  private final CallerQuota bytes;

  /** Oldest first. */
  @GuardedBy("this")
  private final SequencedMap<Instance, Row> rows = new LinkedHashMap<>();

  /**
   * A node that was not called for a round may have been a follower meanwhile, and begins to
   * collect anew.
   */
  @GuardedBy("this")
  private long collectingSinceNanos;

  @GuardedBy("this")
  private long calledNanos;

  private record Instance(String callerId, String name) {}

  record Row(String author, ReportJson report, long receivedNanos) {}

  record Listing(List<Row> rows, boolean isComplete, long nowNanos) {}

  ReportTable(LongSupplier nanoTime, long maxBytes) {
    this.nanoTime = nanoTime;
    this.bytes = new CallerQuota(maxBytes);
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
    boolean grows = old == null || report.heapBytes() > old.report.heapBytes();
    if ((old == null && !reports.hasRoomFor(callerId)) || (grows && !bytes.hasRoomFor(callerId))) {
      throw LimitErrors.tooManyRequests(
          "This caller has reports of "
              + reports.usedBy(callerId)
              + " instances, and there is no room for more. Keep the name of an instance while it"
              + " runs.",
          reports.usedBy(callerId),
          TIME_TO_LIVE.toMillis());
    }
    remove(instance);
    rows.put(instance, new Row(author, report, now));
    reports.add(callerId);
    bytes.add(callerId, report.heapBytes());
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
      reports.remove(instance.callerId);
      bytes.add(instance.callerId, -row.report.heapBytes());
    }
  }
}
