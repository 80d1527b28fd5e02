package io.varve.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.CheckpointService;
import io.varve.jobs.FlushJob;
import io.varve.jobs.PruneJob;
import io.varve.mvcc.flush.FlushResult;
import io.varve.mvcc.prune.PruneResult;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * Meters of the data that flushes have written and prunes have removed, and of the existing and the
 * corrupt checkpoints.
 */
public record MaintenanceMeters(
    FlushJob flush, PruneJob prune, CheckpointService checkpoints, CachedStoreStats readings)
    implements MeterBinder {
  private static final String BYTES = "bytes";
  private static final double MS_PER_SECOND = 1000;

  @Override
  public void bindTo(MeterRegistry registry) {
    bindJobs(registry);
    bindCheckpoints(registry);
  }

  private void bindJobs(MeterRegistry registry) {
    flushed("varve.flush", FlushResult::bytes, "Bytes of keys and values written")
        .baseUnit(BYTES)
        .register(registry);
    flushed("varve.flush.keys", FlushResult::keys, "Keys written").register(registry);
    flushed("varve.flush.versions", FlushResult::versions, "Versions written").register(registry);
    flushed("varve.flush.collapsed", FlushResult::collapsed, "Obsolete versions dropped")
        .register(registry);
    pruned("varve.prune", PruneResult::bytes, "Bytes of keys and values removed")
        .baseUnit(BYTES)
        .register(registry);
    pruned("varve.prune.keys", PruneResult::keys, "Keys examined").register(registry);
    pruned("varve.prune.versions", PruneResult::versions, "Versions and tombstones removed")
        .register(registry);
  }

  private FunctionCounter.Builder<FlushJob> flushed(
      String name, ToLongFunction<FlushResult> value, String description) {
    return FunctionCounter.builder(name, flush, job -> value.applyAsLong(job.stats().work()))
        .description(description + " by flushes");
  }

  private FunctionCounter.Builder<PruneJob> pruned(
      String name, ToLongFunction<PruneResult> value, String description) {
    return FunctionCounter.builder(name, prune, job -> value.applyAsLong(job.stats().work()))
        .description(description + " by prunes");
  }

  private void bindCheckpoints(MeterRegistry registry) {
    Gauge.builder("varve.checkpoints", readings, CachedStoreStats::checkpointCount)
        .description("Number of checkpoints, including corrupt checkpoints")
        .register(registry);
    newest("varve.checkpoint", CheckpointManifest::bytes)
        .baseUnit(BYTES)
        .description("Size of the newest checkpoint; 0 if there is none")
        .register(registry);
    newest(
            "varve.checkpoint.last.success.timestamp",
            manifest -> manifest.createdAt().toEpochMilli() / MS_PER_SECOND)
        .baseUnit("seconds")
        .description("When the newest checkpoint was started; 0 if there is none")
        .register(registry);
    FunctionCounter.builder(
            "varve.checkpoint.verify.failures", checkpoints, CheckpointService::verifyFailures)
        .description("Verifications that found a checkpoint corrupt")
        .register(registry);
  }

  private Gauge.Builder<?> newest(String name, ToDoubleFunction<CheckpointManifest> value) {
    return Gauge.builder(
        name,
        readings,
        source -> {
          CheckpointManifest newest = source.newestCheckpoint();
          return newest == null ? 0 : value.applyAsDouble(newest);
        });
  }
}
