package io.varve.web.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.web.http.SecurityHeaders;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.springframework.http.HttpHeaders;

/**
 * Writes the responses of a shared request as they finish, interleaving large responses.
 * Thread-safe.
 *
 * <pre>
 * | index of the call, 2 | 1 if it is the call's last frame, else 0; 1 | length, 4 | bytes |
 * </pre>
 *
 * <p>The bytes of a response encode texts as {@link CallDecoder} does:
 *
 * <pre>
 * | status, 2 | number of headers, 2 | name and value of each, texts | body |
 * </pre>
 */
final class FrameWriter {
  private static final int HEADER_BYTES = Short.BYTES + 1 + Integer.BYTES;

  /** The maximum body bytes in a frame, which limits how long other responses must wait. */
  private static final int FRAME_BYTES = 16 << 10;

  /** Headers for browsers and caches, which never see the response to a call. */
  private static final Set<String> OMITTED =
      Set.of(HttpHeaders.CACHE_CONTROL, HttpHeaders.VARY, SecurityHeaders.CONTENT_SECURITY_POLICY);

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

  /** Returns the response to the call with this index. */
  CallResponse responseTo(int index) {
    return new CallResponse(
        FRAME_BYTES,
        (head, body, isLast) ->
            write(index, isLast, head == null ? new byte[0] : encode(head), body));
  }

  private static byte[] encode(CallResponse.Head response) {
    List<HeaderList.Header> headers = new ArrayList<>(response.headers());
    headers.removeIf(header -> OMITTED.contains(header.name()));
    int bytes = 2 * Short.BYTES;
    for (HeaderList.Header header : headers) {
      bytes += 2 * Short.BYTES + header.name().length() + header.value().length();
    }
    ByteBuffer head =
        ByteBuffer.allocate(bytes)
            .putShort((short) response.status())
            .putShort((short) headers.size());
    for (HeaderList.Header header : headers) {
      put(head, header.name());
      put(head, header.value());
    }
    return head.array();
  }

  private static void put(ByteBuffer head, String text) {
    head.putShort((short) text.length()).put(text.getBytes(StandardCharsets.ISO_8859_1));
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
