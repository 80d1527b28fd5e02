package io.varve.backup;

import io.varve.model.api.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the retention of one store's backup when a checkpoint was added or has aged out, and repeats
 * a run that has failed. Used by one thread, except for {@link #error}.
 */
final class RetentionSchedule {
  private static final Logger log = LoggerFactory.getLogger(RetentionSchedule.class);

  /** The number of consecutive failures from which the retention counts as failing. */
  private static final int REPORTED_FAILURES = 3;

  /** The pause doubles up to this length, because each run lists the whole backup. */
  private static final Duration MAX_PAUSE = Duration.ofMinutes(5);

  private final BackupRetention retention;
  private final BackupCounters counters;

  /** True at first, because an earlier process may have left a run unfinished. */
  private boolean isRequested = true;

  private int failures;
  private Duration pause = Duration.ZERO;
  private Instant ranAt = Instant.EPOCH;
  private volatile @Nullable String error;

  RetentionSchedule(BackupRetention retention, BackupCounters counters) {
    this.retention = retention;
    this.counters = counters;
  }

  /** Makes a run due at once. */
  void request() {
    isRequested = true;
    pause = Duration.ZERO;
  }

  boolean isDue(BackupCatalog catalog, Instant now) {
    Instant keptSince = now.minus(retention.keepAge());
    return Duration.between(ranAt, now).abs().compareTo(pause) >= 0
        && !catalog.checkpoints().isEmpty()
        && (isRequested || BackupCheckpoint.firstNeeded(catalog.checkpoints(), keptSince) > 0);
  }

  /** Applies the retention. A failure is logged and counted. */
  void run(Instant now, BooleanSupplier mayDelete) {
    ranAt = now;
    try {
      isRequested = !retention.apply(now, mayDelete);
      failures = 0;
      if (error != null) {
        error = null;
        log.info("Old objects are deleted from the backup again");
      }
    } catch (StoreException e) {
      isRequested = true;
      counters.failures.increment();
      String message =
          "Old objects cannot be deleted, so the backup grows and keeps erased values. "
              + e.detail();
      if (++failures >= REPORTED_FAILURES && !message.equals(error)) {
        error = message;
        log.warn("{} The deletion is retried", message);
      }
    }
    Duration longer = pause.multipliedBy(2).plusSeconds(1);
    pause = !isRequested ? Duration.ZERO : longer.compareTo(MAX_PAUSE) < 0 ? longer : MAX_PAUSE;
  }

  /** Why the retention keeps failing, with a remedy; otherwise null. */
  @Nullable String error() {
    return error;
  }
}
