package io.varve.checkpoint;

import io.varve.model.Revision;
import java.time.Duration;
import java.time.Instant;

/**
 * Chooses the revision above which a restored store continues.
 *
 * <p>A restore on an empty disk cannot see what an earlier restore of the same backup has given
 * out. So the revision follows the clock, and rises faster than any store commits. Clients that
 * have no store id, such as those of the etcd API, then never see a revision twice.
 */
final class RevisionJump {
  private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

  /** Two million commits a second. At this rate the clock reaches its limit after 69 years. */
  private static final long REVISIONS_PER_MS = 2048;

  /** A clock that is far ahead leaves half of the revisions to the store. */
  private static final long MAX_BY_CLOCK = 1L << 52;

  /** The jump if the clock is of no use. More than a store reserves at a time. */
  private static final long WITHOUT_CLOCK = 1L << 32;

  private RevisionJump() {}

  /**
   * Returns the ceiling of a store that is restored at {@code now}, which is above {@code
   * highestKnown}.
   */
  static long ceiling(long highestKnown, Instant now) {
    long elapsedMs =
        Math.clamp(Duration.between(EPOCH, now).toMillis(), 0, MAX_BY_CLOCK / REVISIONS_PER_MS);
    long byClock = elapsedMs * REVISIONS_PER_MS;
    return byClock > highestKnown
        ? byClock
        : Math.min(highestKnown + WITHOUT_CLOCK, Revision.MAX_VALUE);
  }
}
