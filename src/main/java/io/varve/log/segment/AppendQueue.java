package io.varve.log.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.log.AppendCallback;
import io.varve.log.LogRecord;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Brings batches to the writer, and completes them in order.
 *
 * <p>If each batch is synced, they are handed over to the thread of the writer, which takes all
 * that have queued up and gives them one write and one sync. Otherwise the thread that appends
 * writes its batch itself, which saves two wake-ups. It hands the batch over only if it is long, if
 * it does not fit the current segment, or if others before it were handed over.
 */
final class AppendQueue {
  /** Bytes from which a batch is written alone, so that smaller ones need not wait for it. */
  private static final long LARGE_BYTES = 1 << 20;

  private final LogSettings settings;
  private final SegmentWriter writer;

  @GuardedBy("this")
  private final Deque<Appended> waiting = new ArrayDeque<>();

  /** Bytes of batches that were handed over and are not written. */
  private volatile long bytes;

  /** Whether batches were handed over and are not completed. */
  private volatile boolean isBusy;

  private record Appended(List<? extends LogRecord> batch, long bytes, AppendCallback done) {}

  AppendQueue(LogSettings settings, SegmentWriter writer) {
    this.settings = settings;
    this.writer = writer;
  }

  /** Bytes that wait to be written. */
  long bytes() {
    return bytes;
  }

  /** Called by one thread at a time. */
  void add(List<? extends LogRecord> batch, AppendCallback done) {
    if (settings.syncsBatches() || isBusy || !tryWriteInline(batch, done)) {
      enqueue(new Appended(batch, SegmentedCommitLog.bytesFor(batch), done));
    }
  }

  /**
   * Writes the batch if that is possible. Returns whether the batch is completed; the write may
   * have failed.
   */
  private boolean tryWriteInline(List<? extends LogRecord> batch, AppendCallback done) {
    try {
      if (!writer.writeIfShort(batch)) {
        return false;
      }
    } catch (IOException | RuntimeException | Error e) {
      done.failed(e);
      return true;
    }
    done.done(writer.durable());
    return true;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // written under the lock, read without it
  private void enqueue(Appended appended) {
    boolean begins;
    synchronized (this) {
      waiting.add(appended);
      bytes += appended.bytes;
      begins = !isBusy;
      isBusy = true;
    }
    if (begins) {
      settings.writer().execute(this::writeWaiting);
    }
  }

  /**
   * Writes what has queued up. If there is more by then, it is left to another task, so that a sync
   * may go first.
   */
  private void writeWaiting() {
    try {
      write(take());
    } finally {
      boolean hasMore;
      synchronized (this) {
        hasMore = !waiting.isEmpty();
        isBusy = hasMore;
      }
      if (hasMore) {
        settings.writer().execute(this::writeWaiting);
      }
    }
  }

  /** Takes the batches that wait, up to a large one, which is taken alone. */
  private synchronized List<Appended> take() {
    List<Appended> taken = new ArrayList<>(waiting.size());
    while (!waiting.isEmpty()
        && (taken.isEmpty()
            || (waiting.getFirst().bytes < LARGE_BYTES && taken.getLast().bytes < LARGE_BYTES))) {
      taken.add(waiting.removeFirst());
    }
    return taken;
  }

  private void write(List<Appended> taken) {
    long durable;
    try {
      writer.write(concatenate(taken));
      durable = settings.syncsBatches() ? writer.sync() : writer.durable();
    } catch (IOException | RuntimeException | Error e) {
      noteWritten(taken);
      for (Appended appended : taken) {
        appended.done.failed(e);
      }
      return;
    }
    noteWritten(taken);
    for (Appended appended : taken) {
      try {
        appended.done.done(durable);
      } catch (RuntimeException | Error e) {
        appended.done.failed(e); // the others are still told
      }
    }
  }

  private static List<? extends LogRecord> concatenate(List<Appended> taken) {
    if (taken.size() == 1) {
      return taken.getFirst().batch;
    }
    List<LogRecord> records = new ArrayList<>(taken.size());
    for (Appended appended : taken) {
      records.addAll(appended.batch);
    }
    return records;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // written under the lock, read without it
  private synchronized void noteWritten(List<Appended> taken) {
    for (Appended appended : taken) {
      bytes -= appended.bytes;
    }
  }
}
