package io.varve.mvcc.flush;

import io.varve.model.Revision;
import java.time.Duration;

/**
 * The result of a flush.
 *
 * @param flushed the flushed revision afterwards
 * @param commits commits that were written out
 * @param keys distinct keys
 * @param versions versions written
 * @param collapsed versions that were left out, since nothing needs them any more
 * @param bytes bytes of keys and values handed to the engine
 * @param took time it took
 */
public record FlushResult(
    Revision flushed,
    long commits,
    long keys,
    long versions,
    long collapsed,
    long bytes,
    Duration took) {
  /** A flush that found nothing to do. */
  public static FlushResult none(Revision flushed) {
    return new FlushResult(flushed, 0, 0, 0, 0, 0, Duration.ZERO);
  }

  /**
   * Combines this result with a later result. The counts are added, and the other fields are taken
   * from the later result.
   */
  public FlushResult plus(FlushResult later) {
    return new FlushResult(
        later.flushed,
        commits + later.commits,
        keys + later.keys,
        versions + later.versions,
        collapsed + later.collapsed,
        bytes + later.bytes,
        later.took);
  }
}
