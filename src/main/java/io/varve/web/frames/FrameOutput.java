package io.varve.web.frames;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.internal.frames.WebSockets;
import io.varve.web.tomcat.UpgradedSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The frames that wait to be written to one connection, in bounded memory. Thread-safe. */
final class FrameOutput {

  /** Once this many bytes wait, they are written before another frame is added. */
  private static final int MAX_BYTES = 96 << 10;

  /**
   * A lower bound applies to a large frame, so that large responses never keep the loop from
   * reading.
   */
  private static final int MAX_BYTES_BEFORE_LARGE = 24 << 10;

  private static final int LARGE_BYTES = 4 << 10;

  private final UpgradedSocket socket;
  private final Runnable onRelief;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition taken = lock.newCondition();

  @GuardedBy("lock")
  private List<byte[]> frames = new ArrayList<>();

  @GuardedBy("lock")
  private byte @Nullable [] control;

  /** Both are written under the lock. */
  private volatile int bytes;

  private volatile boolean isWriting;

  /** The responses of which only the first parts have been added. */
  private final AtomicInteger streams = new AtomicInteger();

  /** Creates an output. {@code onRelief} runs after each write. */
  FrameOutput(UpgradedSocket socket, Runnable onRelief) {
    this.socket = socket;
    this.onRelief = onRelief;
  }

  /** Adds a frame, which a {@link #flush} then writes. Blocks while the client does not read. */
  @SuppressWarnings("NonAtomicVolatileUpdate")
  void add(byte[] frame) {
    lock.lock();
    try {
      while (bytes >= (frame.length > LARGE_BYTES ? MAX_BYTES_BEFORE_LARGE : MAX_BYTES)) {
        if (isWriting) {
          taken.awaitUninterruptibly();
        } else {
          writeAll();
        }
      }
      frames.add(frame);
      bytes += frame.length;
    } finally {
      lock.unlock();
    }
  }

  /** Adds a pong or a close, which follows the waiting frames. Only the latest one is sent. */
  @SuppressWarnings("NonAtomicVolatileUpdate")
  void addControl(int type, byte[] payload) {
    lock.lock();
    try {
      control = WebSockets.message(type, List.of(payload), null);
      bytes++;
    } finally {
      lock.unlock();
    }
  }

  void beginStream() {
    streams.incrementAndGet();
  }

  void endStream() {
    streams.decrementAndGet();
    lock.lock();
    try {
      taken.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Waits while responses are being sent in parts, and {@code isNeeded} holds. */
  void awaitStreams(BooleanSupplier isNeeded) {
    if (streams.get() == 0) {
      return;
    }
    lock.lock();
    try {
      while (streams.get() > 0 && isNeeded.getAsBoolean()) {
        taken.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }

  boolean isEmpty() {
    return bytes == 0;
  }

  boolean isFull() {
    return bytes >= MAX_BYTES;
  }

  boolean isWriting() {
    return isWriting;
  }

  /** Writes the waiting frames, unless another thread is writing. A failure closes the socket. */
  void flush() {
    lock.lock();
    try {
      if (!isWriting && bytes > 0) {
        writeAll();
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void writeAll() {
    List<byte[]> all = frames;
    byte[] last = control;
    control = null;
    frames = new ArrayList<>();
    bytes = 0;
    isWriting = true;
    lock.unlock();
    try {
      if (!all.isEmpty()) {
        socket.write(message(all));
      }
      if (last != null) {
        socket.write(ByteBuffer.wrap(last));
      }
    } catch (IOException | RuntimeException _) {
      socket.close();
    } finally {
      lock.lock();
      isWriting = false;
      taken.signalAll();
      onRelief.run();
    }
  }

  /** Returns the parts of one message. Small frames are joined, and large ones are not copied. */
  private static ByteBuffer[] message(List<byte[]> frames) {
    int length = 0;
    for (byte[] frame : frames) {
      length += frame.length;
    }
    return length / frames.size() <= LARGE_BYTES
        ? new ByteBuffer[] {ByteBuffer.wrap(WebSockets.message(WebSockets.BINARY, frames, null))}
        : Stream.concat(Stream.of(WebSockets.head(length)), frames.stream().map(ByteBuffer::wrap))
            .toArray(ByteBuffer[]::new);
  }
}
