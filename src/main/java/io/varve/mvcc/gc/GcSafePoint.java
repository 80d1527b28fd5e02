package io.varve.mvcc.gc;

import io.varve.model.Invariant;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.StoreMeta;
import java.util.stream.LongStream;

/**
 * The smallest revision at which every read is exact, on disk and in memory.
 *
 * <p>To drop versions, a caller plans with {@link #held()}, calls {@link #raise} with the floor of
 * the plan, and keeps what the returned revisions need. Used by one maintenance thread.
 */
public record GcSafePoint(StoreMeta meta, SnapshotRegistry snapshots) {
  public long current() {
    return snapshots.floor();
  }

  /** Every revision in use, sorted. */
  public long[] held() {
    return snapshots.held();
  }

  /**
   * Persists and publishes a floor, and returns every revision in use before or after, sorted. The
   * answer includes readers that registered in between; later ones are refused below the floor.
   */
  public long[] raise(long floor, long visible, long[] plannedWith) {
    Invariant.check(floor <= visible, "the floor is visible", visible, floor);
    if (floor > snapshots.floor()) {
      meta.writePrunedTo(floor);
    }
    long[] now = snapshots.raiseFloor(floor);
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
