package io.varve.mvcc.read;

import io.varve.commit.Watermarks;
import io.varve.model.HistoryErrors;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.history.ClockError;
import io.varve.model.status.LostRevisions;
import io.varve.mvcc.schema.ClockErrorTable;
import io.varve.mvcc.schema.LostRevisionTable;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/**
 * Turns times into revisions, and refuses the revisions and times that were lost, lie in the
 * future, or got their meaning from a wrong clock. Thread-safe.
 */
public final class RevisionLookup {
  /** How far the clock of a client, or of another node, may be ahead of the clock of this node. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(1);

  private final Watermarks watermarks;
  private final LostRevisionTable lost;
  private final CommitTimes times;
  private final InstantSource clock;
  private final ClockErrorTable clockErrorTable;
  private volatile List<ClockError> clockErrors;

  public RevisionLookup(
      Watermarks watermarks,
      LostRevisionTable lost,
      CommitTimes times,
      ClockErrorTable clockErrorTable,
      InstantSource clock) {
    this.watermarks = watermarks;
    this.lost = lost;
    this.times = times;
    this.clock = clock;
    this.clockErrorTable = clockErrorTable;
    this.clockErrors = clockErrorTable.list();
  }

  CommitTimes times() {
    return times;
  }

  /** Returns the last revision below {@code revision} that was not lost. */
  long before(long revision) {
    long previous = revision - 1;
    for (LostRevisions range : lost.ranges().reversed()) {
      previous = range.contains(previous) ? range.above().value() : previous;
    }
    return previous;
  }

  void requireReached(Revision revision) {
    lost.require(revision);
    long visible = watermarks.visible();
    if (revision.value() > visible) {
      throw StoreErrors.revisionInFuture(revision.value(), new Revision(visible));
    }
  }

  /**
   * Refuses a time that is later than both the clock and the newest commit. The newest commit may
   * be ahead of the clock.
   */
  private void requireReached(Instant time) {
    Instant earliest = time.minus(MAX_CLOCK_SKEW);
    Instant now = clock.instant();
    long visible = watermarks.visible();
    if (earliest.isAfter(now) && (visible == 0 || earliest.isAfter(times.timeOf(visible)))) {
      throw StoreErrors.timeInFuture(time, now, new Revision(visible));
    }
  }

  /** Returns the last revision that was committed at or before {@code time}. */
  long at(Instant time) {
    long revision = times.lastRevisionAt(time.toEpochMilli());
    lost.require(time, revision, times::timeOf);
    requireReached(time);
    for (ClockError error : clockErrors) {
      if (error.contains(time.toEpochMilli())) {
        throw HistoryErrors.wrongClock(
            time, Instant.ofEpochMilli(error.sinceMs()), Instant.ofEpochMilli(error.untilMs()));
      }
    }
    return revision;
  }

  /**
   * Records a {@link ClockError} if the newest commit is further ahead of the clock than {@code
   * tolerance}. Called once, when a store that may write has been recovered.
   */
  public void checkClock(long lastCommitTimeMs, Duration tolerance) {
    long nowMs = clock.millis();
    long agreed = lastCommitTimeMs - nowMs > tolerance.toMillis() ? times.lastRevisionAt(nowMs) : 0;
    // A clock that is behind all commits, such as one at 1970, would put all history in doubt.
    if (agreed > 0) {
      clockErrorTable.add(new ClockError(times.timeOf(agreed).toEpochMilli(), lastCommitTimeMs));
      clockErrors = clockErrorTable.list();
    }
  }

  /** The periods whose times cannot be turned into revisions. */
  public List<ClockError> clockErrors() {
    return clockErrors;
  }
}
