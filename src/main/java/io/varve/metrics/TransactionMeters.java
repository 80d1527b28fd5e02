package io.varve.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.varve.txn.conflict.ConflictKind;
import io.varve.txn.event.CommitPhase;
import io.varve.txn.event.PhaseTimes;
import io.varve.txn.event.TransactionEnd;
import io.varve.txn.event.TransactionListener;
import io.varve.txn.event.TransactionOutcome;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.PackedHistogram;
import org.HdrHistogram.Recorder;

/**
 * Counts and times transactions and the phases of their commits. Thread-safe.
 *
 * <p>Every transaction is counted; {@link TimingSampler} selects those that are timed.
 */
public final class TransactionMeters implements TransactionListener {
  private static final long MIN_NANOS = TimeUnit.MICROSECONDS.toNanos(1);

  /** A longer duration counts as this duration in the percentiles. */
  private static final long MAX_NANOS = TimeUnit.HOURS.toNanos(1);

  private final LongAdder begun = new LongAdder();
  private final Map<TransactionOutcome, LongAdder> completed;
  private final Map<ConflictKind, LongAdder> conflicts;
  private final TimingSampler sampler = new TimingSampler();
  private final SlowTransactionLog slow;
  private final Timer duration;

  /** A second histogram of the durations, for percentiles without Prometheus. */
  private final Recorder durations = new Recorder(MIN_NANOS, MAX_NANOS, TransactionCounts.DIGITS);

  /** The durations since the start. Packed, because the readings of a minute each keep a copy. */
  @GuardedBy("this")
  private final Histogram allDurations =
      new PackedHistogram(MIN_NANOS, MAX_NANOS, TransactionCounts.DIGITS);

  private final DistributionSummary operations;
  private final Map<CommitPhase, Timer> phases = new EnumMap<>(CommitPhase.class);

  /** Creates the meters. Every finished transaction is also passed to {@code slow}. */
  public TransactionMeters(MeterRegistry registry, SlowTransactionLog slow) {
    this.slow = slow;
    var meters = new Meters(registry);
    meters.counter("varve.txn.begun", "Transactions begun", begun::sum);
    completed =
        counters(
            TransactionOutcome.class,
            meters,
            "outcome",
            "varve.txn.completed",
            "Completed transactions, by outcome");
    conflicts =
        counters(
            ConflictKind.class,
            meters,
            "kind",
            "varve.txn.conflicts",
            "Conflicts at commit, by the kind of the first conflict that was found");
    meters.counter("varve.txn.slow", "Transactions that took longer than a second", slow::count);
    duration =
        meters.timer(
            "varve.txn.duration",
            "Duration of transactions, from begin to end",
            HistogramBounds.ofRequests());
    operations =
        meters.summary(
            "varve.txn.ops", "Reads and writes per transaction", HistogramBounds.ofCounts());
    for (CommitPhase phase : CommitPhase.values()) {
      Meters ofPhase = meters.tag("phase", phase);
      String help = "Time that a commit spends in each phase";
      phases.put(
          phase, ofPhase.timer("varve.txn.commit.duration", help, HistogramBounds.ofPhases()));
    }
  }

  /** Registers a counter for each constant of {@code type}. */
  private static <E extends Enum<E>> Map<E, LongAdder> counters(
      Class<E> type, Meters meters, String tag, String name, String help) {
    Map<E, LongAdder> adders = new EnumMap<>(type);
    for (E constant : type.getEnumConstants()) {
      var count = new LongAdder();
      adders.put(constant, count);
      meters.tag(tag, constant).counter(name, help, count::sum);
    }
    return adders;
  }

  @Override
  public boolean begun() {
    begun.increment();
    return sampler.shouldSample();
  }

  @Override
  public void ended(TransactionEnd end) {
    count(completed, end.outcome());
    if (!end.conflicts().isEmpty()) {
      count(conflicts, end.conflicts().getFirst().kind());
    }
    if (end.isTimed()) {
      duration.record(end.nanos(), TimeUnit.NANOSECONDS);
      durations.recordValue(Math.clamp(end.nanos(), 0, MAX_NANOS));
      operations.record(end.operations());
      record(end.phases());
    }
    slow.logIfSlow(end);
  }

  private static <E extends Enum<E>> void count(Map<E, LongAdder> adders, E which) {
    Objects.requireNonNull(adders.get(which)).increment();
  }

  private void record(PhaseTimes times) {
    phases.forEach(
        (phase, timer) -> {
          if (times.has(phase)) {
            timer.record(times.nanos(phase), TimeUnit.NANOSECONDS);
          }
        });
  }

  /** Selects the transactions that are timed. */
  TimingSampler sampler() {
    return sampler;
  }

  synchronized TransactionCounts counts() {
    allDurations.add(durations.getIntervalHistogram());
    Map<TransactionOutcome, Long> byOutcome = new EnumMap<>(TransactionOutcome.class);
    completed.forEach((outcome, count) -> byOutcome.put(outcome, count.sum()));
    return new TransactionCounts(byOutcome, allDurations.copy());
  }
}
