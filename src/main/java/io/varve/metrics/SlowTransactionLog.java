package io.varve.metrics;

import io.varve.txn.event.CommitPhase;
import io.varve.txn.event.TransactionEnd;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs transactions that were open for long, with the time of each phase. Thread-safe.
 *
 * <p>When the disk stalls, every transaction is slow. To keep the log readable and to spare the
 * disk, only a few transactions per second are logged, and the next line says how many were
 * skipped.
 */
public final class SlowTransactionLog {
  private static final Logger log = LoggerFactory.getLogger(SlowTransactionLog.class);

  static final int MAX_PER_SECOND = 10;

  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}\"]");

  private final long thresholdNanos;
  private final LongSupplier nanoTime;
  private final LongAdder slow = new LongAdder();
  private final AtomicLong secondStartNanos = new AtomicLong();
  private final AtomicInteger countInSecond = new AtomicInteger();
  private final AtomicInteger suppressed = new AtomicInteger();

  /** Creates a log of transactions that exceed {@code threshold}. */
  public SlowTransactionLog(Duration threshold, LongSupplier nanoTime) {
    this.thresholdNanos = threshold.toNanos();
    this.nanoTime = nanoTime;
    this.secondStartNanos.set(nanoTime.getAsLong());
  }

  /** Counts and logs a finished transaction if it was slow. */
  void logIfSlow(TransactionEnd end) {
    if (end.nanos() < thresholdNanos) {
      return;
    }
    slow.increment();
    if (isAllowed()) {
      log.warn("{}{}", describe(end), suppressedSuffix());
    } else {
      suppressed.incrementAndGet();
    }
  }

  private boolean isAllowed() {
    long now = nanoTime.getAsLong();
    long began = secondStartNanos.get();
    if (now - began >= TimeUnit.SECONDS.toNanos(1) && secondStartNanos.compareAndSet(began, now)) {
      countInSecond.set(0);
    }
    return countInSecond.incrementAndGet() <= MAX_PER_SECOND;
  }

  private String suppressedSuffix() {
    int count = suppressed.getAndSet(0);
    return count == 0 ? "" : " " + count + " more were slow and are not logged.";
  }

  /** Describes how long the transaction took, and in which phases, without keys or values. */
  private static String describe(TransactionEnd end) {
    StringBuilder text = new StringBuilder("Slow transaction");
    if (end.options().id() != null) {
      text.append(' ').append(end.options().id());
    }
    if (end.options().label() != null) {
      text.append(" \"").append(oneLine(end.options().label())).append('"');
    }
    text.append(": ").append(end.outcome()).append(" after ").append(ms(end.nanos()));
    text.append(", ").append(end.operations()).append(" operations; ");
    if (!end.isTimed()) {
      return text.append("its phases were not timed.").toString();
    }
    text.append("open ").append(ms(end.nanos() - end.phases().sumNanos()));
    for (CommitPhase phase : CommitPhase.values()) {
      if (end.phases().has(phase)) {
        text.append(", ").append(phase.name().toLowerCase(Locale.ROOT)).append(' ');
        text.append(ms(end.phases().nanos(phase)));
      }
    }
    return text.append('.').toString();
  }

  /** Replaces unprintable characters, so that a client cannot forge log lines with a label. */
  private static String oneLine(String label) {
    return UNPRINTABLE.matcher(label).replaceAll("?");
  }

  private static String ms(long nanos) {
    return String.format(Locale.ROOT, "%.1f ms", nanos / 1e6);
  }

  /** Returns the number of slow transactions so far, including those that were not logged. */
  long count() {
    return slow.sum();
  }
}
