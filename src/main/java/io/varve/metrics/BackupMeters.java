package io.varve.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.backup.BackupCounters;
import io.varve.backup.ContinuousBackup;

/** Meters of the continuous backup. */
public final class BackupMeters implements MeterBinder {
  private final ContinuousBackup backup;

  public BackupMeters(ContinuousBackup backup) {
    this.backup = backup;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("varve.backup.age", () -> backup.age().toMillis() / 1000.0)
        .baseUnit("seconds")
        .description(
            "Age of the newest moment that the backup can restore; without one, the time since the"
                + " start")
        .register(registry);
    Gauge.builder("varve.backup.stopped", () -> backup.isStopped() ? 1 : 0)
        .description("1 if the backup has stopped, because it has other content than this store")
        .register(registry);
    FunctionCounter.builder(
            "varve.backup.uploaded", backup.counters(), BackupCounters::uploadedBytes)
        .baseUnit("bytes")
        .description("Bytes of the log and of checkpoints that this node has uploaded")
        .register(registry);
    FunctionCounter.builder("varve.backup.failures", backup.counters(), BackupCounters::failures)
        .description("Failed attempts to upload, list or delete objects of the backup")
        .register(registry);
    FunctionCounter.builder("varve.backup.gaps", backup.counters(), BackupCounters::gaps)
        .description("Parts of the log that were trimmed before their upload")
        .register(registry);
  }
}
