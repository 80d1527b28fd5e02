package io.varve.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.varve.txn.conflict.ConflictKind;
import io.varve.txn.event.CommitPhase;
import io.varve.txn.event.PhaseTimes;
import io.varve.txn.event.TransactionEnd;
import io.varve.txn.event.TransactionListener;
import io.varve.txn.event.TransactionOutcome;
import java.util.EnumMap;
import java.util.Locale;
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
  private final Map<TransactionOutcome, LongAdder> completed = adders(TransactionOutcome.class);
  private final Map<ConflictKind, LongAdder> conflicts = adders(ConflictKind.class);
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
    counter("varve.txn.begun", begun).description("Transactions begun").register(registry);
    completed.forEach(
        (outcome, count) ->
            counter("varve.txn.completed", count)
                .tag("outcome", lowerCase(outcome))
                .description("Completed transactions, by outcome")
                .register(registry));
    conflicts.forEach(
        (kind, count) ->
            counter("varve.txn.conflicts", count)
                .tag("kind", lowerCase(kind))
                .description(
                    "Conflicts at commit, by the kind of the first conflict that was found")
                .register(registry));
    FunctionCounter.builder("varve.txn.slow", slow, SlowTransactionLog::count)
        .description("Transactions that took longer than a second")
        .register(registry);
    this.duration =
        Timer.builder("varve.txn.duration")
            .description("Duration of transactions, from begin to end")
            .serviceLevelObjectives(HistogramBounds.ofRequests())
            .register(registry);
    this.operations =
        DistributionSummary.builder("varve.txn.ops")
            .description("Reads and writes per transaction")
            .serviceLevelObjectives(HistogramBounds.ofCounts())
            .register(registry);
    for (CommitPhase phase : CommitPhase.values()) {
      phases.put(
          phase,
          Timer.builder("varve.txn.commit.duration")
              .tag("phase", lowerCase(phase))
              .description("Time that a commit spends in each phase")
              .serviceLevelObjectives(HistogramBounds.ofPhases())
              .register(registry));
    }
  }

  private static <E extends Enum<E>> Map<E, LongAdder> adders(Class<E> type) {
    Map<E, LongAdder> adders = new EnumMap<>(type);
    for (E constant : type.getEnumConstants()) {
      adders.put(constant, new LongAdder());
    }
    return adders;
  }

  private static FunctionCounter.Builder<LongAdder> counter(String name, LongAdder adder) {
    return FunctionCounter.builder(name, adder, LongAdder::sum);
  }

  private static String lowerCase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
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
