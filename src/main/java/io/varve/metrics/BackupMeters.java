package io.varve.metrics;

import static io.varve.metrics.Meters.MS_PER_SECOND;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.backup.BackupCounters;
import io.varve.backup.ContinuousBackup;
import java.time.Duration;

/** Meters of the continuous backup. They include its intervals, so alerts follow the settings. */
public record BackupMeters(
    ContinuousBackup backup, Duration logInterval, Duration checkpointInterval)
    implements MeterBinder {

  @Override
  public void bindTo(MeterRegistry registry) {
    var meters = new Meters(registry);
    Meters seconds = meters.seconds();
    seconds.gauge(
        "varve.backup.age",
        "Age of the newest state that the backup can restore, or the time since"
            + " the server started if the backup can restore nothing",
        () -> backup.age().toMillis() / MS_PER_SECOND);
    seconds.gauge(
        "varve.backup.checkpoint.age",
        "Age of the newest checkpoint in the backup, or the time since the server"
            + " started if the backup has no checkpoint",
        () -> backup.checkpointAge().toMillis() / MS_PER_SECOND);
    interval(seconds.tag("kind", "log"), logInterval);
    interval(seconds.tag("kind", "checkpoint"), checkpointInterval);
    meters.flag(
        "varve.backup.stopped",
        "1 if the backup has stopped because its content differs from this store",
        backup::isStopped);
    BackupCounters counters = backup.counters();
    Meters bytes = meters.bytes();
    bytes.counter(
        "varve.backup.uploaded",
        "Bytes of the commit log and of checkpoints that this node has uploaded",
        counters::uploadedBytes);
    meters.counter(
        "varve.backup.failures",
        "Failed attempts to upload, list or delete objects of the backup",
        counters::failures);
    meters.counter(
        "varve.backup.gaps",
        "Parts of the commit log that were trimmed before they were uploaded",
        counters::gaps);
  }

  private static void interval(Meters ofKind, Duration interval) {
    ofKind.gauge(
        "varve.backup.interval",
        "Configured time between two uploads",
        () -> interval.toMillis() / MS_PER_SECOND);
  }
}
