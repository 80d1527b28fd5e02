package io.varve.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.backpressure.WriteAdmission.Admitted;
import io.varve.backpressure.WriteMonitorStats;
import io.varve.backpressure.WriteRules.Alarm;
import io.varve.jobs.WriteMonitor;
import io.varve.model.status.StoreState;
import io.varve.store.StoreManager;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToLongFunction;

/** Meters of the state of the store, of alarms that delay or refuse writes, and of disk space. */
public record StoreMeters(StoreManager sessions, WriteMonitor monitor) implements MeterBinder {
  private static final Set<Alarm> ALARMS = EnumSet.complementOf(EnumSet.of(Alarm.NONE));
  private static final int STOPPED = 2;
  private static final double MEGABYTE = 1 << 20;

  @Override
  public void bindTo(MeterRegistry registry) {
    for (StoreState state : StoreState.values()) {
      Gauge.builder("varve.engine.state", () -> sessions.state() == state ? 1 : 0)
          .tag("state", state.name().toLowerCase(Locale.ROOT))
          .description("1 for the current state of the store, 0 for every other state")
          .register(registry);
    }
    FunctionCounter.builder("varve.engine.reopenings", sessions, StoreManager::reopenings)
        .description("Times that the store was reopened after an error")
        .register(registry);
    Gauge.builder("varve.store.damaged", () -> monitor.isDamaged() ? 1 : 0)
        .description("1 while the store is read-only because one of its files is corrupt")
        .register(registry);
    for (Alarm alarm : ALARMS) {
      Gauge.builder("varve.alarm", () -> monitor.stats().verdict().alarm() == alarm ? 1 : 0)
          .tag("type", alarm.name().toLowerCase(Locale.ROOT))
          .description("1 from when writes are delayed or refused until the cause has receded")
          .register(registry);
    }
    Gauge.builder("varve.write.stall.state", this::stallState)
        .description(
            "0 if writes are admitted at once, 1 if they are delayed, 2 if some are refused")
        .register(registry);
    Gauge.builder("varve.throttle", this::secondsPerMegabyte)
        .baseUnit("seconds")
        .description("Delay for each MB written while compaction or prune is behind")
        .register(registry);
    Gauge.builder("varve.writes.stuck", this::stuck)
        .description("1 while a write to the commit log has exceeded the commit timeout")
        .register(registry);
    bytes(
        registry,
        "varve.disk.free",
        "Free space on the disk of the store",
        s -> s.reading().freeBytes());
    bytes(
        registry,
        "varve.disk.capacity",
        "Size of the disk of the store",
        s -> s.reading().diskBytes());
    bytes(
        registry,
        "varve.disk.reserve",
        "Space that must stay free on the disk of the store",
        s -> s.reserveBytes());
    bytes(registry, "varve.db", "Disk space used by the store", s -> s.reading().storeBytes());
    bytes(
        registry,
        "varve.quota",
        "Disk space that the store may use; 0 for no quota",
        s -> s.maxStoreBytes());
  }

  private int stallState() {
    if (monitor.stats().verdict().policy().admitted() != Admitted.ALL) {
      return STOPPED;
    }
    return secondsPerMegabyte() > 0 ? 1 : 0;
  }

  private double secondsPerMegabyte() {
    long rate = monitor.maxBytesPerSecond();
    return rate == Long.MAX_VALUE ? 0 : MEGABYTE / rate;
  }

  private int stuck() {
    return sessions.latest().transactions().isStuck() ? 1 : 0;
  }

  private void bytes(
      MeterRegistry registry,
      String name,
      String description,
      ToLongFunction<WriteMonitorStats> value) {
    Gauge.builder(name, () -> value.applyAsLong(monitor.stats()))
        .baseUnit("bytes")
        .description(description)
        .register(registry);
  }
}
