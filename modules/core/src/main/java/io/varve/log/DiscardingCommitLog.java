package io.varve.log;

import io.varve.model.Invariant;
import java.util.List;

/**
 * A log that treats each record as durable, but stores no record. It serves a store that replays
 * records which are safe elsewhere, and that is discarded after a crash. Thread-safe.
 */
public final class DiscardingCommitLog extends MissingCommitLog {
  private final CommitLog replaced;

  /**
   * Creates a log that continues where {@code replaced} ends. Closing this log also closes {@code
   * replaced}.
   */
  public DiscardingCommitLog(CommitLog replaced) {
    super(replaced.bounds().last(), replaced.bounds().lastTimeMs());
    this.replaced = replaced;
  }

  @Override
  public void append(List<? extends LogRecord> batch, AppendCallback done) {
    long previous = batch.getFirst().previous();
    Invariant.check(
        previous == bounds().last(),
        "the record must follow the last one",
        bounds().last(),
        previous);
    skipTo(batch.getLast());
    done.done(bounds().last());
  }

  @Override
  public long sync(long upTo) {
    return bounds().last();
  }

  @Override
  public boolean hasCapacity(long bytes) {
    return true;
  }

  @Override
  public void close() {
    replaced.close();
  }
}
