package io.varve.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Invariant;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The log of a store that does not write each commit to disk. An appended batch completes at once,
 * and is kept in the heap. The batch is written to the delegate log when {@link #sync} is called,
 * for example by a flush.
 *
 * <p>A record stays in the heap until it is durable in the delegate. A cursor first takes the
 * records in the heap and then opens the delegate, so that the cursor misses no record that moves
 * to the delegate in between.
 */
public final class DeferredCommitLog implements CommitLog {
  private final CommitLog delegate;

  /** Held while records move from the heap to the delegate. Never held by an append. */
  private final ReentrantLock moving = new ReentrantLock();

  @GuardedBy("waiting")
  private final Deque<LogRecord> waiting = new ArrayDeque<>();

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
      List<LogRecord> records =
          heap().stream()
              .filter(logged -> logged.revision() > written && logged.revision() <= upTo)
              .toList();
      if (!records.isEmpty()) {
        var _ = delegate.write(records);
      }
      durable = delegate.sync(upTo);
      synchronized (waiting) {
        while (!waiting.isEmpty() && waiting.getFirst().revision() <= durable) {
          waiting.removeFirst();
        }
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

  private List<LogRecord> heap() {
    synchronized (waiting) {
      return List.copyOf(waiting);
    }
  }

  /** Reads the delegate, then the heap, and then both again, and returns each record only once. */
  private final class Cursor implements LogCursor {
    private LogCursor written;
    private long after;
    private Iterator<LogRecord> inHeap;

    private Cursor(long after) {
      this.after = after;
      this.inHeap = heap().iterator();
      this.written = delegate.readAfter(after);
    }

    @Override
    public @Nullable LogRecord next() {
      LogRecord next = nextWritten();
      if (next == null) {
        next = nextInHeap();
      }
      if (next == null) {
        inHeap = heap().iterator();
        // In this order: what has left the heap since is in the delegate.
        next = nextWritten();
        next = next == null ? nextInHeap() : next;
      }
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

    private @Nullable LogRecord nextInHeap() {
      while (inHeap.hasNext()) {
        LogRecord next = inHeap.next();
        if (next.revision() > after) {
          return next;
        }
      }
      return null;
    }

    @Override
    public void close() {
      written.close();
    }
  }

  @Override
  public @Nullable Commit get(long revision) {
    for (LogRecord logged : heap()) {
      if (logged.revision() == revision) {
        return logged instanceof Commit commit ? commit : null;
      }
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
