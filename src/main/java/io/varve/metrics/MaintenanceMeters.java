package io.varve.metrics;

import static io.varve.metrics.Meters.MS_PER_SECOND;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.CheckpointService;
import io.varve.jobs.FlushJob;
import io.varve.jobs.PruneJob;
import io.varve.mvcc.flush.FlushResult;
import io.varve.mvcc.prune.PruneResult;
import java.util.function.ToLongFunction;

/**
 * Meters of the data that flushes have written and prunes have removed, and of the existing and the
 * corrupt checkpoints.
 */
public record MaintenanceMeters(
    FlushJob flush, PruneJob prune, CheckpointService checkpoints, CachedStoreStats readings)
    implements MeterBinder {

  @Override
  public void bindTo(MeterRegistry registry) {
    var meters = new Meters(registry);
    Meters bytes = meters.bytes();
    flushed(bytes, "varve.flush", "Bytes of keys and values written", FlushResult::bytes);
    flushed(meters, "varve.flush.keys", "Keys written", FlushResult::keys);
    flushed(meters, "varve.flush.versions", "Versions written", FlushResult::versions);
    flushed(meters, "varve.flush.collapsed", "Obsolete versions dropped", FlushResult::collapsed);
    pruned(bytes, "varve.prune", "Bytes of keys and values removed", PruneResult::bytes);
    pruned(meters, "varve.prune.keys", "Keys examined", PruneResult::keys);
    pruned(
        meters, "varve.prune.versions", "Versions and tombstones removed", PruneResult::versions);

    meters.gauge(
        "varve.checkpoints",
        "Number of checkpoints, including corrupt checkpoints",
        readings::checkpointCount);
    bytes.gauge(
        "varve.checkpoint",
        "Size of the newest checkpoint; 0 if there is none",
        () -> newest(CheckpointManifest::bytes));
    Meters seconds = meters.seconds();
    seconds.gauge(
        "varve.checkpoint.last.success.timestamp",
        "When the newest checkpoint was started; 0 if there is none",
        () -> newest(manifest -> manifest.createdAt().toEpochMilli()) / MS_PER_SECOND);
    meters.counter(
        "varve.checkpoint.verify.failures",
        "Verifications that found a checkpoint corrupt",
        checkpoints::verifyFailures);
  }

  private void flushed(Meters meters, String name, String what, ToLongFunction<FlushResult> value) {
    meters.counter(name, what + " by flushes", () -> value.applyAsLong(flush.stats().work()));
  }

  private void pruned(Meters meters, String name, String what, ToLongFunction<PruneResult> value) {
    meters.counter(name, what + " by prunes", () -> value.applyAsLong(prune.stats().work()));
  }

  private long newest(ToLongFunction<CheckpointManifest> value) {
    CheckpointManifest newest = readings.newestCheckpoint();
    return newest == null ? 0 : value.applyAsLong(newest);
  }
}
