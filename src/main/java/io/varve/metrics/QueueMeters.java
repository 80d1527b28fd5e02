package io.varve.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.model.KeyRange;
import io.varve.model.api.StoreException;
import io.varve.mvcc.coordination.JobState;
import io.varve.mvcc.coordination.QueueCounts;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.coordination.Coordinator;
import io.varve.txn.coordination.Queues;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The jobs of the queues, which only the leader reports. The {@value #MAX_NAMED} fullest queues
 * have series of their own, and all others share the name {@value #OTHERS}. One thread at a time
 * refreshes.
 */
public final class QueueMeters implements MeterBinder {

  static final int MAX_NAMED = 50;
  static final String OTHERS = "(other)";

  private static final int PAGE = 1_000;
  private static final double MS_PER_SECOND = 1000;

  private final MvccTransactionManager transactions;
  private final InstantSource clock;
  private final List<Gauges> bound = new CopyOnWriteArrayList<>();
  private volatile Map<String, Totals> byName = Map.of(OTHERS, Totals.NONE);

  private record Gauges(MultiGauge jobs, MultiGauge age) {}

  private record Totals(QueueCounts counts, long ageMs) {
    static final Totals NONE = new Totals(QueueCounts.ZERO, 0);

    Totals plus(Totals other) {
      return new Totals(counts.plus(other.counts), Math.max(ageMs, other.ageMs));
    }
  }

  public QueueMeters(MvccTransactionManager transactions, InstantSource clock) {
    this.transactions = transactions;
    this.clock = clock;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    var gauges =
        new Gauges(
            MultiGauge.builder("varve.queue.jobs")
                .description("Jobs of a queue, by state")
                .register(registry),
            MultiGauge.builder("varve.queue.age")
                .baseUnit("seconds")
                .description("Time for which the next ready job of a queue has waited")
                .register(registry));
    bound.add(gauges);
    register(gauges);
  }

  /** Reads all queues, and removes the series of those that are empty. */
  public void refresh() {
    try {
      Coordinator coordinator = transactions.coordinator();
      byName = coordinator.isServing() ? read(coordinator.queues()) : Map.of(OTHERS, Totals.NONE);
    } catch (StoreException _) {
      return; // the store is being replaced, or its disk hangs; other meters show that
    }
    bound.forEach(this::register);
  }

  private Map<String, Totals> read(Queues queues) {
    Map<String, Totals> found = new HashMap<>(Map.of(OTHERS, Totals.NONE));
    var fullest =
        new PriorityQueue<Queues.Status>(Comparator.comparingLong(queue -> queue.counts().total()));
    for (List<Queues.Status> page = queues.list(KeyRange.ALL, PAGE);
        !page.isEmpty();
        page = queues.list(KeyRange.ALL.after(page.getLast().name().key(), false), PAGE)) {
      fullest.addAll(page);
      while (fullest.size() > MAX_NAMED) {
        found.merge(OTHERS, totalsOf(fullest.remove()), Totals::plus);
      }
    }
    fullest.forEach(queue -> found.merge(queue.name().text(), totalsOf(queue), Totals::plus));
    return found;
  }

  private Totals totalsOf(Queues.Status queue) {
    Instant oldest = queue.oldest();
    return new Totals(
        queue.counts(), oldest == null ? 0 : Math.max(0, clock.millis() - oldest.toEpochMilli()));
  }

  private void register(Gauges gauges) {
    List<MultiGauge.Row<?>> jobs = new ArrayList<>();
    List<MultiGauge.Row<?>> ages = new ArrayList<>();
    for (String name : byName.keySet()) {
      Tags tags = Tags.of("queue", name);
      ages.add(
          MultiGauge.Row.of(
              tags, () -> byName.getOrDefault(name, Totals.NONE).ageMs / MS_PER_SECOND));
      for (JobState state : JobState.values()) {
        jobs.add(
            MultiGauge.Row.of(
                tags.and("state", state.name().toLowerCase(Locale.ROOT)),
                () -> byName.getOrDefault(name, Totals.NONE).counts.of(state)));
      }
    }
    gauges.jobs.register(jobs);
    gauges.age.register(ages);
  }
}
