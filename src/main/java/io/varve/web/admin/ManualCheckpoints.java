package io.varve.web.admin;

import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.CheckpointOrigin;
import io.varve.jobs.CheckpointJob;
import io.varve.jobs.JobRunner;
import io.varve.model.IdempotencyId;
import io.varve.web.limits.WorkPools;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Creates checkpoints on request, with the same job as the schedule. A checkpoint belongs to one
 * node and commits nothing, so its idempotency key is kept only in the heap. Thread-safe.
 */
@Component
final class ManualCheckpoints {
  private static final int MAX_KEYS = 100;

  private final SequencedMap<IdempotencyId, CheckpointManifest> byKey = new LinkedHashMap<>();
  private final CheckpointJob job;
  private final JobRunner<CheckpointManifest> runner;
  private final WorkPools pools;

  ManualCheckpoints(CheckpointJob job, JobRunner<CheckpointManifest> runner, WorkPools pools) {
    this.job = job;
    this.runner = runner;
    this.pools = pools;
  }

  /** Creates a checkpoint, or returns that of an earlier request with this key, once it exists. */
  CheckpointManifest create(@Nullable IdempotencyId key) {
    if (key == null) {
      return pools.job(() -> runner.runNow(() -> job.runOnce(CheckpointOrigin.MANUAL)));
    }
    synchronized (byKey) {
      if (byKey.size() > MAX_KEYS) {
        byKey.pollFirstEntry();
      }
      return byKey.computeIfAbsent(key, _ -> create(null));
    }
  }
}
