package io.varve.web.calls;

import io.varve.security.Identity;
import io.varve.web.limits.ByteBudget;
import io.varve.web.request.ApiCall;
import io.varve.web.routing.DataRoute;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;

/** A call that has arrived whole, and whose response is sent in messages. */
public abstract class MessageCall extends ApiCall {
  private static final byte[] EMPTY = {};

  private final byte[] body;
  private final int partBytes;
  private byte[] buffer = EMPTY;
  private int start;
  private int buffered;
  private long responseBytes;
  private int status = HttpStatus.OK.value();
  private boolean isCommitted;
  private boolean isAdmitted;

  /** Creates a call whose response has at most {@code partBytes} of its body in one message. */
  protected MessageCall(byte[] body, int partBytes, ByteBudget.Share budget) {
    super(budget);
    this.partBytes = partBytes;
    this.body = body;
  }

  /** Returns the caller. Throws {@code UNAUTHENTICATED}. */
  protected abstract Identity authenticate();

  /** Returns the operation. Throws if the call names none, or is malformed. */
  protected abstract DataRoute operation();

  /** Sends a part of the response. Blocks while the client does not read. */
  protected abstract void send(byte[] bytes, int offset, int count, boolean isLast)
      throws IOException;

  /** Tells the client that the response has broken off. */
  protected abstract void abort();

  /** Runs {@code rest} after the event that this call was deferred for. */
  protected void resumeLater(Consumer<Step> rest) {
    throw new IllegalStateException("This call was not deferred.");
  }

  final void finish() throws IOException {
    sendBuffer(/* isLast= */ true);
  }

  private void sendBuffer(boolean isLast) throws IOException {
    byte[] bytes = buffer;
    int offset = start;
    int count = buffered;
    discardResponse();
    try {
      send(bytes, offset, count, isLast);
    } finally {
      isCommitted |= !isLast;
    }
  }

  /** Notes that the rate limit of this node has admitted the call. */
  final void markAdmitted() {
    isAdmitted = true;
  }

  /**
   * Returns the bytes that count against the rate. Those of a refused call would keep its retries
   * from passing.
   */
  final long traffic() {
    return isAdmitted ? body.length + responseBytes : 0;
  }

  @Override
  public final long contentLength() {
    return body.length;
  }

  @Override
  public final InputStream body() {
    return new ByteArrayInputStream(body);
  }

  @Override
  public final int status() {
    return status;
  }

  @Override
  public final void setStatus(int newStatus) {
    status = newStatus;
  }

  @Override
  public final boolean isCommitted() {
    return isCommitted;
  }

  @Override
  public final void discardResponse() {
    buffer = EMPTY;
    start = 0;
    buffered = 0;
  }

  @Override
  public final OutputStream respond(@Nullable String contentType, long length) {
    if (status < HttpStatus.BAD_REQUEST.value()) {
      caller().requireAuthorizationChecked();
    }
    if (contentType != null) {
      setHeader(HttpHeaders.CONTENT_TYPE, contentType);
    }
    return new OutputStream() {
      @Override
      public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int count) throws IOException {
        append(bytes, offset, count);
      }
    };
  }

  /** Sends the parts straight from the array. */
  @Override
  public final void respondWith(String contentType, byte[] whole) throws IOException {
    var _ = respond(contentType, whole.length);
    responseBytes += whole.length;
    for (int offset = 0; offset < whole.length; offset += partBytes) {
      if (offset > 0) {
        sendBuffer(/* isLast= */ false);
      }
      buffer = whole;
      start = offset;
      buffered = Math.min(partBytes, whole.length - offset);
    }
  }

  private void append(byte[] bytes, int offset, int count) throws IOException {
    responseBytes += count;
    for (int done = 0; done < count; ) {
      if (buffered == partBytes) {
        sendBuffer(/* isLast= */ false);
      }
      int piece = Math.min(count - done, partBytes - buffered);
      if (buffered + piece > buffer.length) {
        buffer = Arrays.copyOf(buffer, Math.clamp(2L * buffer.length, buffered + piece, partBytes));
      }
      System.arraycopy(bytes, offset + done, buffer, buffered, piece);
      buffered += piece;
      done += piece;
    }
  }
}
