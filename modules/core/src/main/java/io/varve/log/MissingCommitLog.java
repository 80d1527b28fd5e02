package io.varve.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for a log that is missing, so that the flushed part of the store can be read. Holds no
 * records and accepts no writes. Thread-safe.
 *
 * @param base the revision up to which the store has all commits
 * @param baseTimeMs when that revision was made
 */
public record MissingCommitLog(long base, long baseTimeMs) implements CommitLog {
  @Override
  public LogBounds bounds() {
    return new LogBounds(base, 0, base, base, baseTimeMs);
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
    return new LogCursor() {
      @Override
      public @Nullable LogRecord next() {
        return null;
      }

      @Override
      public void close() {
        // There is nothing to close.
      }
    };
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
    return false;
  }

  @Override
  public void close() {
    // There is nothing to close.
  }
}
