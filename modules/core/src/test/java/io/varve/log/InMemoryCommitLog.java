package io.varve.log;

import io.varve.log.codec.LogRecordCodec;
import io.varve.model.Invariant;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A log in a list, with power failure. */
@NullMarked
public final class InMemoryCommitLog implements CommitLog {
  private final boolean syncsBatches;
  private final List<LogRecord> records = new ArrayList<>();
  private long base;
  private long durable;
  private long baseTimeMs;

  private @Nullable Exception failure;

  public InMemoryCommitLog(long base, boolean syncsBatches) {
    this.base = base;
    this.durable = base;
    this.syncsBatches = syncsBatches;
  }

  /** What is not durable is gone. */
  synchronized void powerFailure() {
    records.removeIf(logged -> logged.revision() > durable);
  }

  /** Every write and sync fails from here on. */
  synchronized void fail(Exception cause) {
    failure = cause;
  }

  @Override
  public synchronized LogBounds bounds() {
    return records.isEmpty()
        ? new LogBounds(base, 0, base, durable, baseTimeMs)
        : new LogBounds(
            base,
            records.getFirst().revision(),
            records.getLast().revision(),
            durable,
            records.getLast().timeMs());
  }

  @Override
  public void append(List<? extends LogRecord> batch, AppendCallback done) {
    Exception cause;
    synchronized (this) {
      cause = failure;
      if (cause == null) {
        long last = bounds().last();
        long previous = batch.getFirst().previous();
        Invariant.check(previous == last, "the record must follow the last one", last, previous);
        records.addAll(batch);
        durable = syncsBatches ? bounds().last() : durable;
      }
    }
    if (cause == null) {
      done.done(bounds().durable());
    } else {
      done.failed(cause);
    }
  }

  @Override
  public synchronized long sync(long upTo) {
    if (failure != null) {
      throw StoreErrors.io("sync the log", String.valueOf(failure.getMessage()), failure);
    }
    durable = bounds().last();
    return durable;
  }

  @Override
  public synchronized LogCursor readAfter(long revision) {
    if (revision < base) {
      throw trimmed(revision);
    }
    return new LogCursor() {
      private long after = revision;

      @Override
      public @Nullable LogRecord next() {
        LogRecord next = firstAfter(after);
        after = next == null ? after : next.revision();
        return next;
      }

      @Override
      public void close() {
        after = Long.MAX_VALUE;
      }
    };
  }

  private synchronized @Nullable LogRecord firstAfter(long revision) {
    if (revision < base) {
      throw trimmed(revision);
    }
    return records.stream().filter(logged -> logged.revision() > revision).findFirst().orElse(null);
  }

  private RuntimeException trimmed(long revision) {
    return StoreErrors.commitTrimmed(new Revision(revision), new Revision(base + 1));
  }

  @Override
  public @Nullable Commit get(long revision) {
    return firstAfter(revision - 1) instanceof Commit commit && commit.revision() == revision
        ? commit
        : null;
  }

  @Override
  public synchronized long trimBelow(long revision, LogRetention keep) {
    long limit = Math.min(revision, durable);
    while (records.size() > 1
        && records.getFirst().revision() <= limit
        && bytes() > keep.keepBytes()) {
      LogRecord gone = records.removeFirst();
      base = gone.revision();
      baseTimeMs = gone.timeMs();
    }
    return bounds().first();
  }

  @Override
  public synchronized long bytes() {
    return records.stream().mapToLong(LogRecordCodec::size).sum();
  }

  @Override
  public boolean hasCapacity(long bytes) {
    return true;
  }

  @Override
  public synchronized void close() {
    if (failure == null) {
      durable = bounds().last();
    }
  }
}
