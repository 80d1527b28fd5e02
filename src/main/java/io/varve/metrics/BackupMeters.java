package io.varve.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.backup.BackupCounters;
import io.varve.backup.ContinuousBackup;
import java.time.Duration;
import java.util.Map;

/** Meters of the continuous backup. They include its intervals, so alerts follow the settings. */
public record BackupMeters(
    ContinuousBackup backup, Duration logInterval, Duration checkpointInterval)
    implements MeterBinder {

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("varve.backup.age", () -> backup.age().toMillis() / 1000.0)
        .baseUnit("seconds")
        .description(
            "Age of the newest state that the backup can restore, or the time since"
                + " the server started if the backup can restore nothing")
        .register(registry);
    Gauge.builder("varve.backup.checkpoint.age", () -> backup.checkpointAge().toMillis() / 1000.0)
        .baseUnit("seconds")
        .description(
            "Age of the newest checkpoint in the backup, or the time since the server"
                + " started if the backup has no checkpoint")
        .register(registry);
    Map.of("log", logInterval, "checkpoint", checkpointInterval)
        .forEach(
            (kind, interval) ->
                Gauge.builder("varve.backup.interval", () -> interval.toMillis() / 1000.0)
                    .baseUnit("seconds")
                    .tag("kind", kind)
                    .description("Configured time between two uploads")
                    .register(registry));
    Gauge.builder("varve.backup.stopped", () -> backup.isStopped() ? 1 : 0)
        .description("1 if the backup has stopped because its content differs from this store")
        .register(registry);
    FunctionCounter.builder(
            "varve.backup.uploaded", backup.counters(), BackupCounters::uploadedBytes)
        .baseUnit("bytes")
        .description("Bytes of the commit log and of checkpoints that this node has uploaded")
        .register(registry);
    FunctionCounter.builder("varve.backup.failures", backup.counters(), BackupCounters::failures)
        .description("Failed attempts to upload, list or delete objects of the backup")
        .register(registry);
    FunctionCounter.builder("varve.backup.gaps", backup.counters(), BackupCounters::gaps)
        .description("Parts of the commit log that were trimmed before they were uploaded")
        .register(registry);
  }
}
