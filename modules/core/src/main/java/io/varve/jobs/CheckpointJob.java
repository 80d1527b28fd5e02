package io.varve.jobs;

import io.varve.checkpoint.Checkpoint;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.CheckpointOrigin;
import io.varve.checkpoint.CheckpointService;
import io.varve.model.StoreErrors;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Creates a checkpoint, verifies it, and removes old ones. */
public final class CheckpointJob implements Job<CheckpointManifest> {
  /**
   * The minimum time between startup and the first checkpoint, because startup already causes
   * enough load.
   */
  private static final Duration START_DELAY = Duration.ofMinutes(5);

  private final CheckpointService checkpoints;
  private final JobHistory<Optional<CheckpointManifest>> history;
  private final int keep;
  private final boolean verify;
  private final LongSupplier nanoTime;

  /** Written by one run at a time, and read by any thread. */
  private volatile Duration lastDuration = Duration.ZERO;

  /**
   * A job over these checkpoints.
   *
   * @param keep the number of scheduled checkpoints to keep
   * @param verify whether each checkpoint is verified once it is created
   */
  public CheckpointJob(
      CheckpointService checkpoints, int keep, boolean verify, LongSupplier nanoTime) {
    this.checkpoints = checkpoints;
    this.history = new JobHistory<>(checkpoints::store, Optional.empty());
    this.keep = keep;
    this.verify = verify;
    this.nanoTime = nanoTime;
  }

  @Override
  public String name() {
    return "checkpoint";
  }

  @Override
  public CheckpointManifest runOnce() {
    return runOnce(CheckpointOrigin.SCHEDULED);
  }

  /** Creates a checkpoint as {@link #runOnce()} does, but on behalf of {@code origin}. */
  public CheckpointManifest runOnce(CheckpointOrigin origin) {
    long started = nanoTime.getAsLong();
    try {
      return history.record(() -> create(origin), (_, created) -> Optional.of(created));
    } finally {
      lastDuration = Duration.ofNanos(nanoTime.getAsLong() - started);
    }
  }

  private CheckpointManifest create(CheckpointOrigin origin) {
    CheckpointManifest created = checkpoints.create(origin);
    List<String> problems = verify ? checkpoints.verify(created.id()).problems() : List.of();
    if (!problems.isEmpty()) {
      throw StoreErrors.checkpointDamaged(created.id(), problems.getFirst());
    }
    checkpoints.retain(keep);
    return created;
  }

  /** Returns the totals of all runs since startup. */
  public CheckpointStats stats() {
    var all = history.totals();
    return new CheckpointStats(
        all.runs(), all.failures(), all.work().orElse(null), lastDuration, all.lastError());
  }

  /**
   * Returns when the first checkpoint is due: one interval after the last scheduled checkpoint, or
   * soon if that time has passed. A service that restarts more often than the interval therefore
   * still gets checkpoints.
   */
  public static Instant firstRun(Instant now, Duration interval, List<Checkpoint> existing) {
    Instant latest = now.plus(interval);
    Instant earliest = now.plus(START_DELAY.compareTo(interval) < 0 ? START_DELAY : interval);
    return existing.stream()
        .map(Checkpoint::manifest)
        .filter(manifest -> manifest != null && manifest.origin() == CheckpointOrigin.SCHEDULED)
        .map(manifest -> manifest.createdAt().plus(interval))
        .max(Comparator.naturalOrder())
        .map(due -> due.isAfter(latest) ? latest : due.isBefore(earliest) ? earliest : due)
        .orElse(earliest);
  }
}
