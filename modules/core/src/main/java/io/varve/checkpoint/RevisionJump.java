package io.varve.checkpoint;

import io.varve.model.Revision;
import java.time.Duration;
import java.time.Instant;

/**
 * Chooses the revision above which a restored store continues.
 *
 * <p>A restore on an empty disk cannot know which revisions were assigned after an earlier restore
 * of the same backup. The chosen revision is therefore derived from the clock, and rises faster
 * than any store can commit. As a result, clients that do not check the store id, such as the
 * clients of the etcd API, never see the same revision twice.
 */
public final class RevisionJump {
  private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

  /**
   * The rate at which the chosen revision rises with the clock: two million revisions per second.
   * At this rate, the revision reaches its limit after 69 years.
   */
  private static final long REVISIONS_PER_MS = 2048;

  /**
   * The highest revision that the clock can yield, so that half of all revisions remain available
   * even if the clock is far ahead.
   */
  private static final long MAX_BY_CLOCK = 1L << 52;

  /**
   * The number of revisions to skip if the clock yields no usable revision. The number is greater
   * than the block of revisions that a store reserves at a time.
   */
  private static final long WITHOUT_CLOCK = 1L << 32;

  private RevisionJump() {}

  /**
   * Returns the ceiling of a store that is restored at {@code now}, which is above {@code
   * highestKnown}.
   */
  public static long ceiling(long highestKnown, Instant now) {
    long elapsedMs =
        Math.clamp(Duration.between(EPOCH, now).toMillis(), 0, MAX_BY_CLOCK / REVISIONS_PER_MS);
    long byClock = elapsedMs * REVISIONS_PER_MS;
    return byClock > highestKnown
        ? byClock
        : Math.min(highestKnown + WITHOUT_CLOCK, Revision.MAX_VALUE);
  }
}
