package io.varve.log;

import io.varve.model.Invariant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A log that treats each record as durable, but stores no record. It serves a store that replays
 * records which are safe elsewhere, and that is discarded after a crash. Thread-safe.
 */
public final class DiscardingCommitLog implements CommitLog {
  private final CommitLog replaced;
  private volatile MissingCommitLog empty;

  /**
   * Creates a log that continues where {@code replaced} ends. Closing this log also closes {@code
   * replaced}.
   */
  public DiscardingCommitLog(CommitLog replaced) {
    this.replaced = replaced;
    this.empty = new MissingCommitLog(replaced.bounds().last(), replaced.bounds().lastTimeMs());
  }

  @Override
  public LogBounds bounds() {
    return empty.bounds();
  }

  @Override
  public void append(List<? extends LogRecord> batch, AppendCallback done) {
    long previous = batch.getFirst().previous();
    Invariant.check(
        previous == empty.base(), "the record must follow the last one", empty.base(), previous);
    empty = new MissingCommitLog(batch.getLast().revision(), batch.getLast().timeMs());
    done.done(empty.base());
  }

  @Override
  public long sync(long upTo) {
    return empty.base();
  }

  @Override
  public LogCursor readAfter(long revision) {
    return empty.readAfter(revision);
  }

  @Override
  public @Nullable Commit get(long revision) {
    return null;
  }

  @Override
  public long trimBelow(long revision, LogRetention keep) {
    return 0;
  }

  @Override
  public long bytes() {
    return 0;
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
