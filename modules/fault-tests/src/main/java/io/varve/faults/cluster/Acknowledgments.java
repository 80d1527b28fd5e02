package io.varve.faults.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tells from the acknowledged writes of one node when its last outage ended. Thread-safe. */
final class Acknowledgments {
  /** A longer time without an acknowledgment is an outage. */
  private static final Duration LONGEST_GAP = Duration.ofSeconds(2);

  @GuardedBy("this")
  private Duration latest = Duration.ZERO;

  @GuardedBy("this")
  private @Nullable Duration outageEnd;

  /** Records an acknowledgment, at a time after the beginning of the fault. */
  synchronized void add(Duration at) {
    if (outageEnd == null || isOutage(at)) {
      outageEnd = at;
    }
    latest = at;
  }

  /**
   * Returns the end of the last outage, or the first acknowledgment if there was no outage. It is
   * empty if the node does not acknowledge writes at the time {@code now}.
   */
  synchronized Optional<Duration> backAt(Duration now) {
    return isOutage(now) ? Optional.empty() : Optional.ofNullable(outageEnd);
  }

  @GuardedBy("this")
  private boolean isOutage(Duration until) {
    return until.minus(latest).compareTo(LONGEST_GAP) > 0;
  }
}
