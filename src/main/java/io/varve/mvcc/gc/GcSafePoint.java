package io.varve.mvcc.gc;

import io.varve.model.Invariant;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.StoreMeta;
import java.util.stream.LongStream;

/**
 * The safe point: the oldest revision at which every read is exact. Raises it on disk and in
 * memory.
 *
 * <p>To drop versions, a caller plans with {@link #held()}, calls {@link #raise} with the safe
 * point of the plan, and keeps what the returned revisions need. Used by one maintenance thread.
 */
public record GcSafePoint(StoreMeta meta, SnapshotRegistry snapshots) {
  public long current() {
    return snapshots.safePoint();
  }

  /** Every revision in use, sorted. */
  public long[] held() {
    return snapshots.held();
  }

  /**
   * Persists and publishes a safe point, and returns every revision in use before or after, sorted.
   * The result includes readers that registered in between; later ones are refused below the safe
   * point.
   */
  public long[] raise(long safePoint, long visible, long[] plannedWith) {
    Invariant.check(
        safePoint <= visible,
        "the safe point must not exceed the visible revision",
        visible,
        safePoint);
    if (safePoint > snapshots.safePoint()) {
      meta.writePrunedTo(safePoint);
    }
    long[] now = snapshots.raiseSafePoint(safePoint);
    return union(plannedWith, now);
  }

  /** Every revision of either, sorted. */
  public static long[] union(long[] some, long[] others) {
    return LongStream.concat(LongStream.of(some), LongStream.of(others))
        .sorted()
        .distinct()
        .toArray();
  }
}
