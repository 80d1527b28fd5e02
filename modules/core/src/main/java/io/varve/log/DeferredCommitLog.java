package io.varve.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Invariant;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The log of a store that does not write each commit to disk. An appended batch completes at once,
 * and is kept in the heap. The batch is written to the delegate log when {@link #sync} is called,
 * for example by a flush.
 *
 * <p>A record stays in the heap until it is durable in the delegate. A reader looks first in the
 * heap and then in the delegate, so that it misses no record that moves in between.
 */
public final class DeferredCommitLog implements CommitLog {
  private final CommitLog delegate;

  /** Held while records move from the heap to the delegate. Never held by an append. */
  private final ReentrantLock moving = new ReentrantLock();

  @GuardedBy("waiting")
  private final List<LogRecord> waiting = new ArrayList<>();

  @GuardedBy("waiting")
  private long last;

  @GuardedBy("waiting")
  private long lastTimeMs;

  /**
   * The newest revision that is durable in the delegate. Only {@link #sync} advances this revision.
   */
  private volatile long durable;

  private volatile @Nullable Throwable failure;

  /** Defers writes to {@code behind}, which is closed with this log. */
  public DeferredCommitLog(CommitLog behind) {
    this.delegate = behind;
    LogBounds bounds = behind.bounds();
    this.last = bounds.last();
    this.lastTimeMs = bounds.lastTimeMs();
    this.durable = bounds.durable();
  }

  @Override
  public LogBounds bounds() {
    synchronized (waiting) {
      LogBounds written = delegate.bounds();
      long first = written.first();
      if (first == 0 && !waiting.isEmpty()) {
        first = waiting.getFirst().revision();
      }
      return new LogBounds(written.base(), first, last, written.durable(), lastTimeMs);
    }
  }

  @Override
  public void append(List<? extends LogRecord> batch, AppendCallback done) {
    Throwable cause = failure;
    if (cause != null) {
      done.failed(cause);
      return;
    }
    synchronized (waiting) {
      Invariant.check(
          batch.getFirst().previous() == last,
          "the record must follow the last one",
          last,
          batch.getFirst().previous());
      waiting.addAll(batch);
      last = batch.getLast().revision();
      lastTimeMs = batch.getLast().timeMs();
    }
    done.done(durable);
  }

  @Override
  public long sync(long upTo) {
    moving.lock();
    try {
      long written = delegate.bounds().last();
      List<LogRecord> records;
      synchronized (waiting) {
        records = List.copyOf(waiting.subList(countUpTo(Math.min(written, upTo)), countUpTo(upTo)));
      }
      if (!records.isEmpty()) {
        var _ = delegate.write(records);
      }
      durable = delegate.sync(upTo);
      synchronized (waiting) {
        waiting.subList(0, countUpTo(durable)).clear();
      }
      return durable;
    } catch (RuntimeException e) {
      failure = e;
      throw e;
    } finally {
      moving.unlock();
    }
  }

  @Override
  public LogCursor readAfter(long revision) {
    return new Cursor(revision);
  }

  @GuardedBy("waiting")
  private int countUpTo(long revision) {
    int low = 0;
    for (int high = waiting.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (waiting.get(middle).revision() <= revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private @Nullable LogRecord inHeapAbove(long revision) {
    synchronized (waiting) {
      int index = countUpTo(revision);
      return index < waiting.size() ? waiting.get(index) : null;
    }
  }

  /** Returns each record only once, although it may be in the heap and in the delegate. */
  private final class Cursor implements LogCursor {
    private LogCursor written;
    private long after;

    private Cursor(long after) {
      this.after = after;
      this.written = delegate.readAfter(after);
    }

    @Override
    public @Nullable LogRecord next() {
      LogRecord inHeap = inHeapAbove(after);
      LogRecord inDelegate = nextWritten();
      LogRecord next = inDelegate == null ? inHeap : inDelegate;
      if (next != null) {
        Invariant.check(next.previous() <= after, "no record is missing", after, next.previous());
        after = next.revision();
      }
      return next;
    }

    private @Nullable LogRecord nextWritten() {
      try {
        return nextAbove();
      } catch (StoreException e) {
        if (e.code() != ErrorCode.REVISION_PRUNED) {
          throw e;
        }
        written.close();
        written = delegate.readAfter(after); // what was trimmed may all have come from the heap
        return nextAbove();
      }
    }

    private @Nullable LogRecord nextAbove() {
      LogRecord next = written.next();
      while (next != null && next.revision() <= after) {
        next = written.next();
      }
      return next;
    }

    @Override
    public void close() {
      written.close();
    }
  }

  @Override
  public @Nullable Commit get(long revision) {
    LogRecord logged = inHeapAbove(revision - 1);
    if (logged != null && logged.revision() == revision) {
      return logged instanceof Commit commit ? commit : null;
    }
    return delegate.get(revision);
  }

  @Override
  public long trimBelow(long revision, LogRetention keep) {
    delegate.trimBelow(revision, keep);
    return bounds().first();
  }

  @Override
  public long seal() {
    return delegate.seal();
  }

  @Override
  public boolean hasTrimmedFiles() {
    return delegate.hasTrimmedFiles();
  }

  @Override
  public long baseAfterTrim(long revision, long keepBytes, boolean isSealed) {
    return delegate.baseAfterTrim(revision, keepBytes, isSealed);
  }

  @Override
  public List<String> segments() {
    return delegate.segments();
  }

  @Override
  public SegmentReport verify(String segment) {
    return delegate.verify(segment);
  }

  @Override
  public long bytes() {
    return delegate.bytes();
  }

  /**
   * Always returns true, because the records in the heap are bounded by another limit, and a flush
   * waits for the log files that it needs.
   */
  @Override
  public boolean hasCapacity(long bytes) {
    return true;
  }

  /** Closes the delegate, and drops the records in the heap, because no sync has requested them. */
  @Override
  public void close() {
    delegate.close();
  }
}
