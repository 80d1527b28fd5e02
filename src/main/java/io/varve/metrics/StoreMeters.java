package io.varve.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.admission.WriteAdmission.Admitted;
import io.varve.admission.WriteAdmission.Ruling;
import io.varve.admission.WriteMonitorStats;
import io.varve.admission.WriteRules.Alarm;
import io.varve.jobs.WriteMonitor;
import io.varve.model.StoreState;
import io.varve.session.StoreManager;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToLongFunction;

/** Meters of the state of the store, of alarms that hold up or refuse writes, and of disk space. */
public final class StoreMeters implements MeterBinder {
  private static final Set<Alarm> ALARMS = EnumSet.complementOf(EnumSet.of(Alarm.NONE));
  private static final int STOPPED = 2;
  private static final double NANOS_PER_SECOND = 1e9;

  private final StoreManager sessions;
  private final WriteMonitor watch;

  public StoreMeters(StoreManager sessions, WriteMonitor watch) {
    this.sessions = sessions;
    this.watch = watch;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    for (StoreState state : StoreState.values()) {
      Gauge.builder("varve.engine.state", () -> sessions.state() == state ? 1 : 0)
          .tag("state", state.name().toLowerCase(Locale.ROOT))
          .description("1 for what the store does now, 0 for everything else")
          .register(registry);
    }
    FunctionCounter.builder("varve.engine.reopenings", sessions, StoreManager::reopenings)
        .description("How often the store was opened again after an error")
        .register(registry);
    Gauge.builder("varve.store.damaged", () -> watch.isDamaged() ? 1 : 0)
        .description("1 while the store is read-only because one of its files is damaged")
        .register(registry);
    for (Alarm alarm : ALARMS) {
      Gauge.builder("varve.alarm", () -> watch.stats().verdict().alarm() == alarm ? 1 : 0)
          .tag("type", alarm.name().toLowerCase(Locale.ROOT))
          .description("1 while writes are held up or refused for this reason")
          .register(registry);
    }
    Gauge.builder("varve.write.stall.state", this::stallState)
        .description("0 if writes are let in at once, 1 if they are held up, 2 if some are refused")
        .register(registry);
    Gauge.builder("varve.throttle", () -> ruling().delayNanos() / NANOS_PER_SECOND)
        .baseUnit("seconds")
        .description("How long each write is held up")
        .register(registry);
    Gauge.builder("varve.writes.stuck", this::stuck)
        .description("1 while a write of the log takes longer than any commit may")
        .register(registry);
    bytes(
        registry, "varve.disk.free", "Free on the disk of the store", s -> s.reading().freeBytes());
    bytes(
        registry,
        "varve.disk.capacity",
        "Size of the disk of the store",
        s -> s.reading().diskBytes());
    bytes(
        registry,
        "varve.disk.reserve",
        "What must stay free on the disk of the store",
        s -> s.reserveBytes());
    bytes(registry, "varve.db", "What the store takes on its disk", s -> s.reading().storeBytes());
    bytes(
        registry,
        "varve.quota",
        "What the store may take on its disk; 0 for no bound",
        s -> s.maxStoreBytes());
  }

  private int stallState() {
    Ruling now = ruling();
    if (now.admitted() != Admitted.ALL) {
      return STOPPED;
    }
    return now.delayNanos() > 0 ? 1 : 0;
  }

  private Ruling ruling() {
    return watch.stats().verdict().ruling();
  }

  private int stuck() {
    return sessions.latest().transactions().isStuck() ? 1 : 0;
  }

  private void bytes(
      MeterRegistry registry,
      String name,
      String description,
      ToLongFunction<WriteMonitorStats> value) {
    Gauge.builder(name, () -> value.applyAsLong(watch.stats()))
        .baseUnit("bytes")
        .description(description)
        .register(registry);
  }
}
