package io.varve.mvcc;

import io.varve.model.Retention;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/** Computes up to which revision a retention rule allows superseded versions to be removed. */
final class RetentionCutoff {
  private final CommitTimes times;
  private final InstantSource clock;
  private final LongSupplier clusterSafePoint;

  /** {@code clusterSafePoint} returns {@link Long#MAX_VALUE} for a standalone store. */
  RetentionCutoff(CommitTimes times, InstantSource clock, LongSupplier clusterSafePoint) {
    this.times = times;
    this.clock = clock;
    this.clusterSafePoint = clusterSafePoint;
  }

  /** Returns {@link #byAge}, but at most the safe point of the cluster. */
  long of(Retention retention) {
    return Math.min(byAge(retention), clusterSafePoint.getAsLong());
  }

  /** Returns the last revision whose commit is older than keep-age, whatever other nodes need. */
  long byAge(Retention retention) {
    return times.lastRevisionAt(clock.millis() - retention.keepAge().toMillis());
  }
}
