package io.varve.mvcc.gc;

import io.varve.model.Retention;
import io.varve.mvcc.read.CommitTimes;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/** Computes up to which revision a retention rule allows superseded versions to be removed. */
public final class RetentionCutoff {
  private final CommitTimes times;
  private final InstantSource clock;
  private final LongSupplier clusterSafePoint;

  /** {@code clusterSafePoint} returns {@link Long#MAX_VALUE} for a standalone store. */
  public RetentionCutoff(CommitTimes times, InstantSource clock, LongSupplier clusterSafePoint) {
    this.times = times;
    this.clock = clock;
    this.clusterSafePoint = clusterSafePoint;
  }

  /** Returns {@link #byAge}, but at most the safe point of the cluster. */
  public long of(Retention retention) {
    return Math.min(byAge(retention), clusterSafePoint.getAsLong());
  }

  /** Returns the last revision whose commit is older than keep-age, whatever other nodes need. */
  public long byAge(Retention retention) {
    return times.lastRevisionAt(clock.millis() - retention.keepAge().toMillis());
  }
}
