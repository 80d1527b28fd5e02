package io.varve.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.backpressure.WriteAdmission.Admitted;
import io.varve.backpressure.WriteRules.Alarm;
import io.varve.jobs.WriteMonitor;
import io.varve.model.status.StoreState;
import io.varve.store.StoreManager;
import java.util.EnumSet;
import java.util.Set;

/** Meters of the state of the store, of alarms that delay or refuse writes, and of disk space. */
public record StoreMeters(StoreManager sessions, WriteMonitor monitor) implements MeterBinder {
  private static final Set<Alarm> ALARMS = EnumSet.complementOf(EnumSet.of(Alarm.NONE));
  private static final int STOPPED = 2;
  private static final double MEGABYTE = 1 << 20;

  @Override
  public void bindTo(MeterRegistry registry) {
    var meters = new Meters(registry);
    for (StoreState state : StoreState.values()) {
      String help = "1 for the current state of the store, 0 for every other state";
      meters.tag("state", state).flag("varve.engine.state", help, () -> sessions.state() == state);
    }
    meters.counter(
        "varve.engine.reopenings",
        "Times that the store was reopened after an error",
        sessions::reopenings);
    meters.flag(
        "varve.store.damaged",
        "1 while the store is read-only because one of its files is corrupt",
        monitor::isDamaged);
    for (Alarm alarm : ALARMS) {
      String help = "1 from when writes are delayed or refused until the cause has receded";
      Meters ofType = meters.tag("type", alarm);
      ofType.flag("varve.alarm", help, () -> monitor.stats().verdict().alarm() == alarm);
    }
    meters.gauge(
        "varve.write.stall.state",
        "0 if writes are admitted at once, 1 if they are delayed, 2 if some are refused",
        this::stallState);
    Meters seconds = meters.seconds();
    seconds.gauge(
        "varve.throttle",
        "Delay for each MB written while compaction or prune is behind",
        this::secondsPerMegabyte);
    meters.flag(
        "varve.writes.stuck",
        "1 while a write to the commit log has exceeded the commit timeout",
        () -> sessions.latest().transactions().isStuck());
    Meters bytes = meters.bytes();
    bytes.gauge(
        "varve.disk.free",
        "Free space on the disk of the store",
        () -> monitor.stats().reading().freeBytes());
    bytes.gauge(
        "varve.disk.capacity",
        "Size of the disk of the store",
        () -> monitor.stats().reading().diskBytes());
    bytes.gauge(
        "varve.disk.reserve",
        "Space that must stay free on the disk of the store",
        () -> monitor.stats().reserveBytes());
    bytes.gauge(
        "varve.db", "Disk space used by the store", () -> monitor.stats().reading().storeBytes());
    bytes.gauge(
        "varve.quota",
        "Disk space that the store may use; 0 for no quota",
        () -> monitor.stats().maxStoreBytes());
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
}
