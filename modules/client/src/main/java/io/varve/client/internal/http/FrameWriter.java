package io.varve.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.internal.frames.WebSockets;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the frames of a connection, and writes them as one message. Thread-safe.
 *
 * <p>A frame is sent at once, unless callers that have their responses are still waking up. The
 * last of them then sends all frames that have gathered, so a busy client makes few system calls.
 */
final class FrameWriter {
  private static final int MAX_GATHERED = 16;
  private static final int MASKS = 256;

  private final OutputStream out;
  private final SecureRandom random;
  private final AtomicInteger waking = new AtomicInteger();

  /** The masking keys for the next messages. Only the thread that is {@link #sending} uses them. */
  private final ByteBuffer masks =
      ByteBuffer.allocate(MASKS * Integer.BYTES).position(MASKS * Integer.BYTES);

  @GuardedBy("this")
  private List<byte[]> gathered = new ArrayList<>();

  /** The payload of a ping that is not answered yet, or null. */
  @GuardedBy("this")
  private byte @Nullable [] ping;

  @GuardedBy("this")
  private @Nullable Thread sending;

  /** Whether the current write had begun at the last check. */
  @GuardedBy("this")
  private boolean wasSending;

  FrameWriter(OutputStream out, SecureRandom random) {
    this.out = out;
    this.random = random;
  }

  /** Adds a frame. Returns true if it is the first that is left for another caller to send. */
  boolean send(byte[] frame) throws IOException {
    synchronized (this) {
      gathered.add(frame);
      if (gathered.size() < MAX_GATHERED && waking.get() > 0) {
        return gathered.size() == 1;
      }
    }
    flush();
    return false;
  }

  /** Takes a frame back. Returns false if the frame may have been sent. */
  synchronized boolean withdraw(byte[] frame) {
    return gathered.remove(frame);
  }

  /** Notes that a caller is about to get its response. */
  void willWake() {
    waking.incrementAndGet();
  }

  void hasWoken() throws IOException {
    if (waking.decrementAndGet() == 0) {
      flush();
    }
  }

  void pong(byte[] payload) throws IOException {
    synchronized (this) {
      ping = payload;
    }
    flush();
  }

  synchronized boolean isSending(Thread thread) {
    return thread.equals(sending);
  }

  /**
   * Returns whether the thread of a write is interrupted, and that write has lasted since the last
   * call.
   */
  synchronized boolean isStuckAfterInterrupt() {
    boolean isStuck = wasSending && sending != null && sending.isInterrupted();
    wasSending = true;
    return isStuck;
  }

  /** Sends the gathered frames, unless another thread is sending, which then sends these too. */
  void flush() throws IOException {
    for (boolean isFirst = true; ; isFirst = false) {
      List<byte[]> frames;
      byte[] pinged;
      synchronized (this) {
        if (isFirst && sending != null) {
          return;
        }
        if (gathered.isEmpty() && ping == null) {
          sending = null;
          return;
        }
        sending = Thread.currentThread();
        wasSending = false;
        frames = gathered;
        gathered = new ArrayList<>();
        pinged = ping;
        ping = null;
      }
      if (pinged != null) {
        write(WebSockets.PONG, List.of(pinged));
      }
      if (!frames.isEmpty()) {
        write(WebSockets.BINARY, frames);
      }
    }
  }

  /** Writes a message. No other thread may be sending. */
  void write(int type, List<byte[]> parts) throws IOException {
    if (!masks.hasRemaining()) {
      random.nextBytes(masks.clear().array());
    }
    out.write(WebSockets.message(type, parts, masks.getInt()));
  }
}
