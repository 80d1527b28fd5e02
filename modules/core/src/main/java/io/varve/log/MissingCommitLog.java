package io.varve.log;

import java.util.List;

/**
 * Stands in for a log that is missing, so that the flushed part of the store can be read. Holds no
 * records and accepts no writes. Thread-safe.
 */
public sealed class MissingCommitLog implements CommitLog permits DiscardingCommitLog {
  private volatile LogBounds bounds;

  /** Creates the log of a store that has all commits up to {@code base}, made at this time. */
  public MissingCommitLog(long base, long baseTimeMs) {
    bounds = new LogBounds(base, 0, base, base, baseTimeMs);
  }

  final void skipTo(LogRecord last) {
    bounds = new LogBounds(last.revision(), 0, last.revision(), last.revision(), last.timeMs());
  }

  @Override
  public LogBounds bounds() {
    return bounds;
  }

  @Override
  public void append(List<? extends LogRecord> batch, AppendCallback done) {
    throw missing();
  }

  private static IllegalStateException missing() {
    return new IllegalStateException(
        "Cannot write: the commit log is missing, so the store is read-only.");
  }

  @Override
  public long sync(long upTo) {
    throw missing();
  }

  @Override
  public LogCursor readAfter(long revision) {
    return () -> null;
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
    return false;
  }

  @Override
  public void close() {
    // There is nothing to close.
  }
}
