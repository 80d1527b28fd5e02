package io.varve.web.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Writes the responses of a shared request as they finish, and large ones in turns. Thread-safe.
 *
 * <pre>
 * | index of the call, 2 | 1 if it is the call's last frame, else 0; 1 | length, 4 | bytes |
 * </pre>
 */
final class FrameWriter {
  private static final int HEADER_BYTES = Short.BYTES + 1 + Integer.BYTES;

  /** Fair, so that a small response waits for one frame of a large response at most. */
  private final ReentrantLock lock = new ReentrantLock(true);

  @GuardedBy("lock")
  private final OutputStream out;

  @GuardedBy("lock")
  private boolean flushesEach;

  @GuardedBy("lock")
  private boolean hasUnsent;

  FrameWriter(OutputStream out) {
    this.out = out;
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
      hasUnsent = true;
      if (flushesEach && !lock.hasQueuedThreads()) { // otherwise the next writer flushes
        out.flush();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Sends what is written, and each later frame at once. */
  void flushFromNowOn() {
    lock.lock();
    try {
      flushesEach = true;
      if (hasUnsent) {
        out.flush();
      }
    } catch (IOException _) {
      // The client is gone, which the calls notice when they write.
    } finally {
      lock.unlock();
    }
  }
}
