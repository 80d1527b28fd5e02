package io.varve.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.mvcc.read.Snapshot;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assigns a read time to snapshots of the current state. Keys that have expired at the read time
 * are hidden. Thread-safe.
 */
final class ReadTimeClock {
  /*
   * A renewal may be ordered just before its key expires, and become visible just after. A reader
   * in between must not find the key absent, because the key would then seem to come back. So a
   * commit that depends on an expiring key sets a limit: snapshots that lack the commit get a read
   * time before that expiry.
   *
   * A commit announces its limit and then reads the clock; a reader reads the clock, then the
   * limits, and then opens its snapshot. So if a reader is past the expiry and finds no limit, the
   * commit is either refused or in the snapshot.
   */

  /**
   * An upper limit on the read time of the snapshots up to {@code revision}. The limit applies
   * until the clock passes {@code lapseMs}.
   */
  record Limit(long timeMs, long revision, long lapseMs, long number) {}

  private static final long ALL_REVISIONS = Long.MAX_VALUE;

  private final InstantSource clock;
  private final long maxDelayMs;

  @GuardedBy("this")
  private final NavigableSet<Limit> limits =
      new TreeSet<>(Comparator.comparingLong(Limit::timeMs).thenComparingLong(Limit::number));

  @GuardedBy("this")
  private long limitsMade;

  /** The time of the first limit. Written under the lock, read without it. */
  private volatile long earliestMs = Long.MAX_VALUE;

  /**
   * Creates the clock. A limit delays expiries by at most {@code maxDelay}, even if the log hangs.
   */
  ReadTimeClock(InstantSource clock, Duration maxDelay) {
    this.clock = clock;
    this.maxDelayMs = maxDelay.toMillis();
  }

  /** Opens a snapshot of the newest state, and returns it without the keys that have expired. */
  Snapshot snapshotNow(Supplier<Snapshot> newest) {
    long timeMs = clock.millis();
    List<Limit> passed = timeMs > earliestMs ? passedAt(timeMs) : List.of();
    Snapshot snapshot = newest.get();
    for (Limit limit : passed) {
      if (snapshot.revision().value() <= limit.revision()) {
        return snapshot.asOf(limit.timeMs());
      }
    }
    return snapshot.asOf(timeMs);
  }

  private synchronized List<Limit> passedAt(long nowMs) {
    return limits.stream()
        .takeWhile(limit -> limit.timeMs() < nowMs)
        .filter(limit -> nowMs <= limit.lapseMs())
        .toList();
  }

  /**
   * Keeps the read time of snapshots up to {@code revision} before {@code expiryMs}, until {@link
   * #release}. Returns null if that time has already been reached, unless a {@link #stop} has kept
   * the read time of all readers earlier.
   */
  synchronized @Nullable Limit keepBefore(long expiryMs, long revision) {
    long nowMs = readExclusively();
    if (nowMs >= expiryMs && !isStoppedBefore(expiryMs, nowMs)) {
      publish();
      return null;
    }
    return add(expiryMs - 1, revision, maxDelayMs);
  }

  /**
   * Whether a stop keeps all readers before the given time. The limits of other commits do not
   * count, because a stream of commits could prolong those limits forever.
   */
  private boolean isStoppedBefore(long expiryMs, long nowMs) {
    return passedAt(nowMs).stream()
        .anyMatch(limit -> limit.revision() == ALL_REVISIONS && limit.timeMs() < expiryMs);
  }

  /** Stops the read time of all snapshots until {@link #release}, for at most {@code longest}. */
  synchronized Limit stop(Duration longest) {
    return add(readExclusively(), ALL_REVISIONS, longest.toMillis());
  }

  /** Reads the clock. Readers that find a later time take the lock, until {@link #publish}. */
  @GuardedBy("this")
  private long readExclusively() {
    earliestMs = Long.MIN_VALUE;
    return clock.millis();
  }

  @GuardedBy("this")
  private Limit add(long timeMs, long revision, long delayMs) {
    Limit limit = new Limit(timeMs, revision, timeMs + delayMs, limitsMade++);
    limits.add(limit);
    publish();
    return limit;
  }

  /** Removes a limit. Idempotent. */
  synchronized void release(Limit limit) {
    limits.remove(limit);
    publish();
  }

  @GuardedBy("this")
  private void publish() {
    earliestMs = limits.isEmpty() ? Long.MAX_VALUE : limits.first().timeMs();
  }
}
