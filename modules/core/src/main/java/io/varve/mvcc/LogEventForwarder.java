package io.varve.mvcc;

import io.varve.commit.CommitPipeline;
import io.varve.log.LogListener;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * Passes the events of a log on to the store that is later created on top of the log, and remembers
 * the damage that readers have met. Thread-safe.
 */
final class LogEventForwarder implements LogListener {
  private final MvccListener listener;

  /** The last revision of each damaged part, which does not depend on where a reader began. */
  private final NavigableSet<Long> damage = new ConcurrentSkipListSet<>(Set.of(0L));

  private volatile @Nullable CommitPipeline commits;

  LogEventForwarder(MvccListener listener) {
    this.listener = listener;
  }

  void bind(CommitPipeline pipeline) {
    commits = pipeline;
  }

  @Override
  public void written(int records, long bytes) {
    listener.logWritten(records, bytes);
  }

  @Override
  public void synced(long nanos) {
    listener.logSynced(nanos);
  }

  /**
   * Requests a flush, because the heap has the only intact copy of a damaged record that is not
   * flushed yet.
   */
  @Override
  public void damaged(String segment, long after, long upTo) {
    if (damage.add(upTo)) {
      harmlessDamage(
          "The log records of revisions %s to %s are damaged or missing, in or after segment %s."
              .formatted(after + 1, upTo, segment));
      listener.flushNeeded();
    }
  }

  /** Warns of damage to the log that loses no commit. */
  void harmlessDamage(String what) {
    listener.harmlessDamage(
        what + " No commit is lost, but a watch cannot replay those revisions. Check the disk.");
  }

  /** The newest revision whose record a reader has found damaged; 0 if there is none. */
  long damagedUpTo() {
    return damage.last();
  }

  @Override
  public void capacityAvailable() {
    CommitPipeline waiting = commits;
    if (waiting != null) {
      waiting.signalCapacity();
    }
  }
}
