package io.varve.log.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.log.AppendCallback;
import io.varve.log.CommitLog;
import io.varve.log.LogRecord;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.jspecify.annotations.Nullable;

/**
 * Passes batches to the writer, and completes them in order.
 *
 * <p>If the log syncs each batch, the batches are handed over to the writer thread, which takes all
 * queued batches and gives them one write and one sync. A lone batch may be deferred instead: the
 * batch waits in the queue until its caller writes and syncs it, which saves two thread wake-ups.
 * If another batch or a sync arrives first, the writer thread takes the deferred batch as usual.
 *
 * <p>If the log does not sync each batch, the appending thread writes its batch at once, unless
 * earlier batches were handed over. In both modes, a batch is handed over if it is long or does not
 * fit into the segment.
 */
final class AppendQueue {
  /**
   * Bytes from which a batch is written alone, so that smaller batches need not wait for the large
   * batch.
   */
  private static final long LARGE_BYTES = 1 << 20;

  /**
   * How long a sync is delayed while requests are waiting for a processor. The commits of those
   * requests then share the sync, which saves the processor time of further syncs (ADR 27).
   */
  private static final long COMMIT_DELAY_NANOS = 200_000;

  private static final VirtualThreadSchedulerMXBean SCHEDULER =
      ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);

  private final LogSettings settings;
  private final SegmentWriter writer;

  /**
   * Prevents a deferred write from running at the same time as {@link #runOnWriter}. Of two
   * concurrent syncs, only one sync may receive a disk error, and the other sync would then report
   * lost records as durable.
   */
  private final ReentrantLock syncLock = new ReentrantLock();

  @GuardedBy("this")
  private final Deque<Appended> waiting = new ArrayDeque<>();

  /**
   * Whether the last write had only one batch, with no batch queued behind it. If not, more batches
   * are likely to arrive together.
   */
  @GuardedBy("this")
  private boolean wasAlone = true;

  /** Bytes of batches that were queued and are not written. */
  private volatile long bytes;

  /** Whether batches were handed over, or taken by their caller, and are not completed. */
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
      var _ = enqueue(new Appended(batch, SegmentedCommitLog.bytesFor(batch), done));
      handOver();
    }
  }

  /**
   * Implements {@link CommitLog#appendOrDefer}. Called by one thread at a time, as {@link #add} is.
   */
  @Nullable Runnable addOrDefer(List<? extends LogRecord> batch, AppendCallback done) {
    if (!settings.syncsBatches()) {
      add(batch, done);
      return null;
    }
    Appended appended = new Appended(batch, SegmentedCommitLog.bytesFor(batch), done);
    if (enqueue(appended)) {
      return () -> writeDeferred(appended);
    }
    handOver();
    return null;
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

  /**
   * Queues a batch. Returns whether this batch is the only batch in the queue, and the previous
   * batch was alone too.
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // written under the lock, read without it
  private synchronized boolean enqueue(Appended appended) {
    waiting.add(appended);
    bytes += appended.bytes;
    return wasAlone && !isBusy && waiting.size() == 1;
  }

  /**
   * Hands the waiting batches to the writer thread, unless a write in progress will hand them over.
   */
  private void handOver() {
    synchronized (this) {
      if (isBusy || waiting.isEmpty()) {
        return;
      }
      isBusy = true;
    }
    settings.writer().execute(this::writeWaiting);
  }

  /**
   * Writes and syncs a deferred batch on this thread, or hands the batch over to the writer thread.
   * Waits for no other batch.
   */
  private void writeDeferred(Appended own) {
    if (syncLock.tryLock()) {
      try {
        if (takeDeferred(own)) {
          writeAndContinue(List.of(own));
          return;
        }
      } finally {
        syncLock.unlock();
      }
    }
    handOver();
  }

  private synchronized boolean takeDeferred(Appended own) {
    // The writer is asked last: while it is busy, the answer may take as long as the disk does.
    if (isBusy || !own.equals(waiting.peekFirst()) || !writer.isShort(own.batch)) {
      return false;
    }
    waiting.removeFirst();
    isBusy = true;
    return true;
  }

  /** Runs a task that syncs or closes on the writer thread, after a deferred batch. */
  void runOnWriter(Runnable task) {
    handOver();
    settings
        .writer()
        .execute(
            () -> {
              syncLock.lock();
              try {
                task.run();
              } finally {
                syncLock.unlock();
              }
            });
  }

  private void writeWaiting() {
    if (settings.syncsBatches() && SCHEDULER.getQueuedVirtualThreadCount() > 0) {
      LockSupport.parkNanos(COMMIT_DELAY_NANOS);
    }
    writeAndContinue(take());
  }

  /**
   * Writes batches. Batches that queue up meanwhile are left to another task of the writer thread,
   * so that a sync can run first.
   */
  private void writeAndContinue(List<Appended> taken) {
    try {
      write(taken);
    } finally {
      boolean hasMore;
      synchronized (this) {
        hasMore = !waiting.isEmpty();
        isBusy = hasMore;
        wasAlone = taken.size() == 1 && !hasMore;
      }
      if (hasMore) {
        settings.writer().execute(this::writeWaiting);
      }
    }
  }

  /** Takes the waiting batches up to the first large batch. A large batch is always taken alone. */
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
