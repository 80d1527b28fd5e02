package io.varve.client.internal.http;

import io.varve.client.VarveException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.jspecify.annotations.Nullable;

/**
 * A response whose body is read as it arrives. A read throws a {@link VarveException} if the
 * connection has failed or was silent for too long. Only one thread may read the response, but any
 * thread may close it.
 */
public final class StreamedResponse extends InputStream {

  /**
   * The maximum size of one read, because the JDK reads through a native buffer of the requested
   * size and then keeps that buffer for the thread.
   */
  private static final int READ_BYTES = 64 << 10;

  private final ClassicHttpResponse head;
  private final long contentLength;
  private final InputStream body;
  private final Exchange exchange;
  private final Watchdog watchdog;
  private final AtomicBoolean hasConnection = new AtomicBoolean(true);

  /** How long each read may wait; null while the deadline of the attempt applies. */
  private @Nullable Duration silence;

  private boolean isEndless;
  private boolean isComplete;

  /** Creates a response that ends {@code exchange} when it is read to its end or closed. */
  StreamedResponse(Exchange exchange, ClassicHttpResponse head, Watchdog watchdog)
      throws IOException {
    HttpEntity entity = head.getEntity();
    this.head = head;
    this.contentLength = entity == null ? 0 : entity.getContentLength();
    this.body = entity == null ? InputStream.nullInputStream() : entity.getContent();
    this.exchange = exchange;
    this.watchdog = watchdog;
    exchange.responded(status(), header(Endpoint.NODE_HEADER).orElse(null));
    exchange.setWaiting(false);
  }

  /** Replaces the deadline of the attempt: from now on, each read may wait for {@code timeout}. */
  StreamedResponse allowSilence(Duration timeout) {
    silence = timeout;
    watchdog.setTimeout(exchange, Call.NO_TIMEOUT);
    return this;
  }

  /** Treats the end of the body as a failure, which is needed for a watch. */
  StreamedResponse endless() {
    isEndless = true;
    return this;
  }

  /** The base URI of the node that responds. */
  public String node() {
    return exchange.attempt().node();
  }

  public int status() {
    return head.getCode();
  }

  public Optional<String> header(String name) {
    return Optional.ofNullable(head.getFirstHeader(name)).map(Header::getValue);
  }

  /** The length of the body, or -1 if the response does not tell. */
  public long contentLength() {
    return contentLength;
  }

  /** Reads the rest of the body, and closes this response. */
  Response readWhole() {
    try {
      boolean isShort = contentLength >= 0 && contentLength < READ_BYTES;
      // Ask for one more byte, so that the read reaches the end of the body.
      byte[] bytes = isShort ? readNBytes((int) contentLength + 1) : readAllBytes();
      return new Response(exchange.attempt().call(), status(), this::header, bytes);
    } catch (IOException e) {
      throw TransportFailures.of(exchange.attempt().call().name(), e);
    } finally {
      close();
    }
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] target, int offset, int length) {
    if (isComplete || length == 0) {
      return length == 0 ? 0 : -1;
    }
    try {
      if (!hasConnection.get()) {
        throw new EOFException("The connection was closed.");
      }
      exchange.setWaiting(true);
      int count = timedRead(target, offset, Math.min(length, READ_BYTES));
      exchange.setWaiting(false);
      if (count < 0) {
        end();
      }
      return count;
    } catch (IOException | IllegalStateException e) { // another thread may have closed it
      close();
      throw failure(exchange.explain(e));
    }
  }

  private int timedRead(byte[] target, int offset, int length) throws IOException {
    if (silence == null) {
      return body.read(target, offset, length);
    }
    watchdog.setTimeout(exchange, silence);
    int count = body.read(target, offset, length);
    watchdog.setTimeout(exchange, Call.NO_TIMEOUT);
    return count;
  }

  private void end() throws EOFException {
    if (isEndless) {
      throw new EOFException("The connection was closed.");
    }
    isComplete = true;
    if (hasConnection.getAndSet(false)) {
      watchdog.remove(exchange);
    }
  }

  private VarveException failure(Exception cause) {
    String name = exchange.attempt().call().name();
    if (silence == null || isEndless || !(cause instanceof SocketTimeoutException)) {
      return TransportFailures.of(name, cause);
    }
    String remedy = "Read again; if the server is only slow, set a longer idleTimeout.";
    return TransportFailures.incomplete(
        name, "the server has sent nothing for " + silence + ". " + remedy, cause);
  }

  /**
   * Closes the connection, unless the body was read to its end. A read that is blocked in another
   * thread fails.
   */
  @Override
  public void close() {
    if (hasConnection.getAndSet(false)) {
      watchdog.discard(exchange);
    }
  }
}
