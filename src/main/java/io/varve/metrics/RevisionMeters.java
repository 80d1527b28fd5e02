package io.varve.metrics;

import static io.varve.metrics.Meters.MS_PER_SECOND;
import static io.varve.metrics.Meters.NANOS_PER_SECOND;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.clock.StoreClock;
import io.varve.model.api.StoreException;
import io.varve.model.history.Hold;
import io.varve.model.history.RetentionStatus;
import io.varve.model.status.StoreStatus;
import io.varve.mvcc.read.KeyCounter;
import io.varve.store.StoreManager;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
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

  @Override
  public void bindTo(MeterRegistry registry) {
    var meters = new Meters(registry);
    bindRevisions(meters);
    bindVersions(meters);
    bindAges(meters.seconds());
    bindHistory(meters);
    meters.gauge(
        "varve.txn.active",
        "Open transactions",
        () -> sessions.latest().transactions().activeTransactions());
    meters.gauge(
        "varve.commit.queue.length",
        "Commits that have their place in the commit order and wait to be written to the commit"
            + " log",
        () -> sessions.latest().transactions().queuedCommits());
  }

  private void bindRevisions(Meters meters) {
    meters.gauge(
        "varve.revision.current",
        "The newest revision that can be read",
        () -> sessions.latest().store().visible().value());
    meters.gauge(
        "varve.revision.durability.lag",
        "Number of revisions that can be read but would not survive a power failure",
        Meters.of(sessions::latest, s -> s.store().countUnflushedAbove(s.store().durable())));
    meters.gauge(
        "varve.revision.flushed",
        "The newest revision in SST files",
        Meters.of(status, s -> s.revisions().flushed().value()));
  }

  private void bindVersions(Meters meters) {
    meters.gauge(
        "varve.keys.estimate",
        "Number of keys in the store, according to the last flush",
        this::keys);
    meters.gauge(
        "varve.versions.estimate",
        "Estimated number of versions of all keys in the store",
        Meters.of(status, s -> s.engine().estimatedVersions() + s.unflushed().versions()));
    meters.gauge(
        "varve.snapshots",
        "Open snapshots, including holds",
        Meters.of(status, s -> s.snapshots().open()));
    Meters bytes = meters.bytes();
    bytes.gauge(
        "varve.memtable",
        "Estimated heap used by the memtables (unflushed data)",
        () -> sessions.latest().store().memTableBytes());
    bytes.gauge(
        "varve.log",
        "Disk space used by the commit log, including its spare segment",
        Meters.of(status, StoreStatus::logBytes));
  }

  /** Returns the number of flushed keys, or NaN if an older store is only being read. */
  private double keys() {
    KeyCounter.Result counted = sessions.latest().store().keyCounter().flushed();
    return counted.revision() == null ? Double.NaN : counted.keys();
  }

  private void bindHistory(Meters meters) {
    Meters bytes = meters.bytes();
    bytes.gauge(
        "varve.history",
        "Estimated size of the superseded versions that have been flushed, before compression",
        Meters.of(readings::retention, RetentionStatus::historyBytes));
    bytes.gauge(
        "varve.history.max",
        "Maximum size of superseded versions: varve.prune.max-history-bytes, or its default",
        Meters.of(readings::retention, RetentionStatus::maxHistoryBytes));
    Meters seconds = meters.seconds();
    seconds.gauge(
        "varve.history.oldest.timestamp",
        "Oldest time at which the keys under the default retention rule can be"
            + " read; 0 if their whole history can be read",
        Meters.of(readings::retention, RevisionMeters::oldestSeconds));
    for (boolean isDefault : new boolean[] {true, false}) {
      Meters ofRule = meters.tag("rule", isDefault ? "default" : "prefix");
      ofRule.gauge(
          "varve.history.shortened",
          "1 if history was shortened to less than its keep-age to save space, otherwise 0",
          Meters.of(
              readings::retention,
              s -> ranges(s, isDefault).anyMatch(RetentionStatus.Range::isShortened) ? 1 : 0));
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

  private double flushLag(StoreStatus seen) {
    return seen.unflushed().oldestMs() == 0
        ? 0
        : Math.max(0, (clock.millis() - seen.unflushed().oldestMs()) / MS_PER_SECOND);
  }

  private void bindAges(Meters seconds) {
    seconds.gauge(
        "varve.clock.offset",
        "How far the system clock is ahead of the store's clock; negative if behind",
        () -> clock.offsetMs() / MS_PER_SECOND);
    seconds.gauge(
        "varve.flush.lag",
        "Age of the oldest commit that is not flushed",
        Meters.of(status, this::flushLag));
    DoubleSupplier transaction =
        () -> sessions.latest().transactions().oldestAgeNanos() / NANOS_PER_SECOND;
    DoubleSupplier page =
        () -> sessions.latest().pageSnapshots().oldestAgeNanos() / NANOS_PER_SECOND;
    seconds.gauge(
        "varve.txn.oldest.age",
        "Age of the oldest transaction that a client holds open; 0 if there is none",
        transaction);
    seconds.gauge(
        "varve.oldest.snapshot.age",
        "Age of the oldest snapshot that is not a hold; 0 if there is none",
        Meters.of(status, s -> s.snapshots().oldestReaderNanos() / NANOS_PER_SECOND));
    holder(seconds.tag("holder", "transaction"), transaction);
    holder(seconds.tag("holder", "page"), page);
    holder(seconds.tag("holder", "hold"), this::oldestHold);
  }

  private static void holder(Meters ofKind, DoubleSupplier age) {
    ofKind.gauge(
        "varve.gc.hold.age",
        "Age of the oldest hold, scan page or transaction that retains old"
            + " versions; 0 if there is none",
        age);
  }

  private double oldestHold() {
    try {
      return sessions.latest().store().holds().list().stream()
          .map(Hold::createdAt)
          .mapToDouble(
              created -> Duration.between(created, clock.instant()).toMillis() / MS_PER_SECOND)
          .max()
          .orElse(0);
    } catch (StoreException _) {
      return 0; // it is closed
    }
  }
}
