package io.varve.metrics;

import static io.varve.metrics.Meters.NANOS_PER_SECOND;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.txn.event.TransactionOutcome;
import io.varve.txn.event.TransactionRates;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/**
 * Rates and durations of the transactions of the last minute, for use without Prometheus. Needs a
 * call of {@link #tick} about once a second. Thread-safe.
 */
public final class TransactionRateWindow {
  private static final Duration WINDOW = Duration.ofMinutes(1);

  private final TransactionMeters meters;
  private final LongSupplier nanoTime;

  /** The readings, oldest first: all readings within the window, and one reading before it. */
  @GuardedBy("this")
  private final Deque<Reading> readings = new ArrayDeque<>();

  private record Reading(long nanos, TransactionCounts counts) {}

  /** Creates a window over the last minute of the counts in {@code meters}. */
  public TransactionRateWindow(TransactionMeters meters, LongSupplier nanoTime) {
    this.meters = meters;
    this.nanoTime = nanoTime;
    readings.add(read());
  }

  private Reading read() {
    return new Reading(nanoTime.getAsLong(), meters.counts());
  }

  /** Takes a reading, and adapts the share of transactions that are timed to their rate. */
  public void tick() {
    Reading now = read();
    synchronized (this) {
      Reading before = readings.getLast();
      if (now.nanos() > before.nanos()) {
        double ended = now.counts().all() - before.counts().all();
        meters.sampler().adaptTo(ended * NANOS_PER_SECOND / (now.nanos() - before.nanos()));
      }
      readings.addLast(now);
      while (readings.size() > 2 && secondIsOldEnough(now)) {
        readings.removeFirst();
      }
    }
  }

  /** Whether the second reading is old enough to be the start of the window. */
  @GuardedBy("this")
  private boolean secondIsOldEnough(Reading now) {
    var oldest = readings.iterator();
    oldest.next();
    return now.nanos() - oldest.next().nanos() >= WINDOW.toNanos();
  }

  /** Returns the rates of the last minute, up to now. */
  public TransactionRates rates() {
    Reading now = read();
    Reading first;
    synchronized (this) {
      first = readings.getFirst();
    }
    long nanos = now.nanos() - first.nanos();
    if (nanos <= 0) {
      return TransactionRates.NONE;
    }
    double seconds = nanos / NANOS_PER_SECOND;
    TransactionCounts counts = now.counts().since(first.counts());
    return new TransactionRates(
        Duration.ofNanos(nanos),
        counts.all() / seconds,
        counts.of(TransactionOutcome.COMMITTED) / seconds,
        counts.successRatio(),
        counts.percentile(50),
        counts.percentile(90),
        counts.percentile(99));
  }
}
