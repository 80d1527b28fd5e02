package io.varve.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.clock.StoreClock;
import io.varve.model.api.StoreException;
import io.varve.model.history.Hold;
import io.varve.model.history.RetentionStatus;
import io.varve.model.status.StoreStatus;
import io.varve.store.StoreManager;
import io.varve.store.StoreSession;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Meters of revisions, of pending work, and of the readers that retain old versions.
 *
 * @param status returns the last known status of the store in use
 */
public record RevisionMeters(
    StoreManager sessions,
    Supplier<@Nullable StoreStatus> status,
    CachedStoreStats readings,
    StoreClock clock)
    implements MeterBinder {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double MS_PER_SECOND = 1e3;

  @Override
  public void bindTo(MeterRegistry registry) {
    bindRevisions(registry);
    bindVersions(registry);
    bindAges(registry);
    bindHistory(registry);
    Gauge.builder("varve.clock.offset", () -> clock.offsetMs() / MS_PER_SECOND)
        .baseUnit("seconds")
        .description("How far the system clock is ahead of the store's clock; negative if behind")
        .register(registry);
    gauge("varve.txn.active", s -> s.transactions().activeTransactions(), "Open transactions")
        .register(registry);
    gauge(
            "varve.commit.queue.length",
            s -> s.transactions().queuedCommits(),
            "Commits that have their place in the commit order and wait to be written"
                + " to the commit log")
        .register(registry);
  }

  private void bindRevisions(MeterRegistry registry) {
    gauge(
            "varve.revision.current",
            s -> s.store().visible().value(),
            "The newest revision that can be read")
        .register(registry);
    gauge(
            "varve.revision.durability.lag",
            s -> s.store().countUnflushedAbove(s.store().durable()),
            "Number of revisions that can be read but would not survive a power failure")
        .register(registry);
    statusGauge(
            "varve.revision.flushed",
            s -> s.revisions().flushed().value(),
            "The newest revision in SST files")
        .register(registry);
  }

  private void bindVersions(MeterRegistry registry) {
    Gauge.builder("varve.keys.estimate", readings, CachedStoreStats::keys)
        .description("Number of keys in the store, according to the last flush")
        .register(registry);
    statusGauge(
            "varve.versions.estimate",
            s -> s.engine().estimatedVersions() + s.unflushed().versions(),
            "Estimated number of versions of all keys in the store")
        .register(registry);
    gauge(
            "varve.memtable",
            s -> s.store().memTableBytes(),
            "Estimated heap used by the memtables (unflushed data)")
        .baseUnit("bytes")
        .register(registry);
    statusGauge(
            "varve.log",
            StoreStatus::logBytes,
            "Disk space used by the commit log, including its spare segment")
        .baseUnit("bytes")
        .register(registry);
    statusGauge("varve.flush.lag", this::flushLag, "Age of the oldest commit that is not flushed")
        .baseUnit("seconds")
        .register(registry);
    statusGauge("varve.snapshots", s -> s.snapshots().open(), "Open snapshots, including holds")
        .register(registry);
  }

  private void bindHistory(MeterRegistry registry) {
    history("varve.history", RetentionStatus::historyBytes)
        .baseUnit("bytes")
        .description(
            "Estimated size of the superseded versions that have been flushed, before"
                + " compression")
        .register(registry);
    history("varve.history.max", RetentionStatus::maxHistoryBytes)
        .baseUnit("bytes")
        .description(
            "Maximum size of superseded versions: varve.prune.max-history-bytes, or"
                + " its default")
        .register(registry);
    history("varve.history.oldest.timestamp", RevisionMeters::oldestSeconds)
        .baseUnit("seconds")
        .description(
            "Oldest time at which the keys under the default retention rule can be"
                + " read; 0 if their whole history can be read")
        .register(registry);
    for (boolean isDefault : new boolean[] {true, false}) {
      history(
              "varve.history.shortened",
              s -> ranges(s, isDefault).anyMatch(RetentionStatus.Range::isShortened) ? 1 : 0)
          .tag("rule", isDefault ? "default" : "prefix")
          .description(
              "1 if history was shortened to less than its keep-age to save space,"
                  + " otherwise 0")
          .register(registry);
    }
  }

  private static Stream<RetentionStatus.Range> ranges(RetentionStatus seen, boolean isDefault) {
    return seen.ranges().stream().filter(range -> (range.rule().prefix() == null) == isDefault);
  }

  private static double oldestSeconds(RetentionStatus seen) {
    return ranges(seen, true)
        .map(RetentionStatus.Range::oldestTime)
        .filter(Objects::nonNull)
        .mapToLong(Instant::getEpochSecond)
        .max()
        .orElse(0);
  }

  /** Creates a gauge of the last reading of the retention, which is NaN before any reading. */
  private Gauge.Builder<?> history(String name, ToDoubleFunction<RetentionStatus> value) {
    return Gauge.builder(
        name,
        readings,
        source -> {
          RetentionStatus seen = source.retention();
          return seen == null ? Double.NaN : value.applyAsDouble(seen);
        });
  }

  private double flushLag(StoreStatus seen) {
    return seen.unflushed().oldestMs() == 0
        ? 0
        : Math.max(0, (clock.millis() - seen.unflushed().oldestMs()) / MS_PER_SECOND);
  }

  private void bindAges(MeterRegistry registry) {
    age("varve.txn.oldest.age", s -> seconds(s.transactions().oldestAgeNanos()))
        .description("Age of the oldest transaction that a client holds open; 0 if there is none")
        .register(registry);
    statusGauge("varve.oldest.snapshot.age", s -> seconds(s.snapshots().oldestReaderNanos()), "")
        .baseUnit("seconds")
        .description("Age of the oldest snapshot that is not a hold; 0 if there is none")
        .register(registry);
    holder("transaction", s -> seconds(s.transactions().oldestAgeNanos()), registry);
    holder("page", s -> seconds(s.pageSnapshots().oldestAgeNanos()), registry);
    holder("hold", s -> oldestHold(s), registry);
  }

  private void holder(String kind, ToDoubleFunction<StoreSession> value, MeterRegistry registry) {
    age("varve.gc.hold.age", value)
        .tag("holder", kind)
        .description(
            "Age of the oldest hold, scan page or transaction that retains old"
                + " versions; 0 if there is none")
        .register(registry);
  }

  private double oldestHold(StoreSession session) {
    try {
      return session.store().holds().list().stream()
          .map(Hold::createdAt)
          .mapToDouble(
              created -> Duration.between(created, clock.instant()).toMillis() / MS_PER_SECOND)
          .max()
          .orElse(0);
    } catch (StoreException _) {
      return 0; // it is closed
    }
  }

  private static double seconds(long nanos) {
    return nanos / NANOS_PER_SECOND;
  }

  private Gauge.Builder<?> age(String name, ToDoubleFunction<StoreSession> value) {
    return gauge(name, value, "").baseUnit("seconds");
  }

  /** Creates a gauge that reads in-memory state of the current store, or of the last store. */
  private Gauge.Builder<?> gauge(
      String name, ToDoubleFunction<StoreSession> value, String description) {
    return Gauge.builder(name, sessions, s -> value.applyAsDouble(s.latest()))
        .description(description);
  }

  /** Creates a gauge of the last known status, which is NaN until a status is known. */
  private Gauge.Builder<?> statusGauge(
      String name, ToDoubleFunction<StoreStatus> value, String description) {
    return Gauge.builder(
            name,
            status,
            source -> {
              StoreStatus seen = source.get();
              return seen == null ? Double.NaN : value.applyAsDouble(seen);
            })
        .description(description);
  }
}
