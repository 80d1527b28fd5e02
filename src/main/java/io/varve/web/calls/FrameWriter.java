package io.varve.web.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Writes the responses of a shared request as they finish, interleaving large responses.
 * Thread-safe.
 *
 * <pre>
 * | index of the call, 2 | 1 if it is the call's last frame, else 0; 1 | length, 4 | bytes |
 * </pre>
 */
final class FrameWriter {
  private static final int HEADER_BYTES = Short.BYTES + 1 + Integer.BYTES;

  /** How long a finished response waits for other responses, so that they can share a packet. */
  private static final Duration LINGER = Duration.ofMillis(1);

  /** A fair lock, so that a small response waits for at most one frame of a large response. */
  private final ReentrantLock lock = new ReentrantLock(true);

  /** Signaled by the first frame after a flush, and by the end of the last call. */
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private final OutputStream out;

  @GuardedBy("lock")
  private boolean hasUnsent;

  private final AtomicInteger running;

  FrameWriter(OutputStream out, int calls) {
    this.out = out;
    this.running = new AtomicInteger(calls);
  }

  /** Writes a frame with the bytes of both arrays. Blocks while the client does not read. */
  void write(int index, boolean isLast, byte[] head, byte[] body) throws IOException {
    int length = head.length + body.length;
    byte[] frame =
        ByteBuffer.allocate(HEADER_BYTES + length)
            .putShort((short) index)
            .put((byte) (isLast ? 1 : 0))
            .putInt(length)
            .put(head)
            .put(body)
            .array();
    lock.lock();
    try {
      out.write(frame);
      if (!hasUnsent) {
        hasUnsent = true;
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Notes that a call has ended, with or without its response. */
  void ended() {
    if (running.decrementAndGet() == 0) {
      lock.lock();
      try {
        changed.signal();
      } finally {
        lock.unlock();
      }
    }
  }

  /**
   * Flushes buffered frames after each linger time, until all calls have ended. An interrupt does
   * not end the wait, because the calls use the request and its response.
   */
  void flushUntilEnded() {
    boolean isInterrupted = false;
    lock.lock();
    try {
      while (running.get() > 0) {
        try {
          if (!hasUnsent) {
            changed.await();
          } else if (changed.awaitNanos(LINGER.toNanos()) <= 0 && running.get() > 0) {
            flush();
          }
        } catch (InterruptedException _) {
          isInterrupted = true;
        }
      }
    } finally {
      lock.unlock();
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @GuardedBy("lock")
  private void flush() {
    hasUnsent = false;
    try {
      out.flush();
    } catch (IOException _) {
      // The client is gone, which the calls notice when they write.
    }
  }
}
