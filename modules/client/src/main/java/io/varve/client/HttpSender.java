package io.varve.client;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.time.Duration;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.io.entity.EntityTemplate;
import org.apache.hc.core5.http.message.MessageSupport;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request over a pooled connection and reads the response, without retries. Every method
 * throws {@link VarveException} if no response arrives. Thread-safe.
 */
final class HttpSender {
  /**
   * A body above this size is sent only after the server has responded with 100 Continue. A server
   * that refuses a request discards only a limited part of the body and then resets the connection,
   * and the reset may destroy the response.
   */
  private static final int EXPECT_BYTES = 1 << 20;

  /**
   * How long the client waits for 100 Continue before it sends the body anyway, because a proxy may
   * ignore {@code Expect}.
   */
  private static final Timeout EXPECT_TIMEOUT = Timeout.ofSeconds(3);

  /**
   * The maximum size of one write, because the JDK copies each write into a native buffer that it
   * then keeps for the thread.
   */
  private static final int WRITE_BYTES = 64 << 10;

  private final ConnectionPool pool;

  HttpSender(ConnectionPool pool) {
    this.pool = pool;
  }

  /** Writes the body of a request while it is sent. */
  interface BodyWriter {
    /**
     * Writes the body. A failure of the source is thrown as {@link java.io.UncheckedIOException}.
     */
    void writeTo(OutputStream out) throws IOException;
  }

  /** Sends an attempt, and reads all of its response by {@code deadlineNanos}. */
  Response send(Attempt attempt, long deadlineNanos) {
    return open(attempt, deadlineNanos).readWhole();
  }

  /**
   * Sends an attempt, and returns as soon as the response begins. The caller must close the
   * response.
   */
  StreamedResponse open(Attempt attempt, long deadlineNanos) {
    byte[] body = attempt.call().body().array();
    return exchange(
        attempt,
        deadlineNanos,
        (connection, request) -> {
          if (!attempt.call().hasBody()) {
            connection.http().sendRequestHeader(request);
            connection.http().flush();
            return null;
          }
          setBody(request, body.length, out -> write(body, out));
          return body.length > EXPECT_BYTES
              ? sendWhenAsked(connection, request, EXPECT_TIMEOUT)
              : sendAtOnce(connection, request);
        });
  }

  private static void write(byte[] body, OutputStream out) throws IOException {
    for (int offset = 0; offset < body.length; offset += WRITE_BYTES) {
      out.write(body, offset, Math.min(WRITE_BYTES, body.length - offset));
    }
  }

  /**
   * Sends an attempt whose body is written while it is sent. {@code body} is called only if the
   * server asks for the body.
   *
   * @param bytes the length of the body, or -1 if it is unknown
   * @param silence the time limit for each step of the server: asking for the body, reading a
   *     block, and responding
   */
  Response upload(Attempt attempt, long bytes, BodyWriter body, Duration silence) {
    return exchange(
            attempt,
            ConnectionPool.deadline(silence),
            (connection, request) -> {
              setBody(
                  request,
                  bytes,
                  out -> {
                    setDeadline(connection, VarveAdmin.NO_TIMEOUT);
                    body.writeTo(timed(out, connection, silence));
                    setDeadline(connection, silence);
                  });
              return sendWhenAsked(connection, request, null);
            })
        .readWhole();
  }

  /**
   * Returns a stream that applies a time limit to each write. The time that the source takes
   * between writes is not limited.
   */
  private OutputStream timed(OutputStream target, HttpConnection connection, Duration silence) {
    return new FilterOutputStream(target) {
      @Override
      public void write(byte[] block, int offset, int length) throws IOException {
        setDeadline(connection, silence);
        out.write(block, offset, length);
        out.flush();
        setDeadline(connection, VarveAdmin.NO_TIMEOUT);
      }
    };
  }

  private void setDeadline(HttpConnection connection, Duration timeout) {
    boolean unused = pool.setDeadline(connection, ConnectionPool.deadline(timeout));
  }

  /**
   * Sends a request. Returns the response if it arrived before the whole body was sent, and
   * otherwise null.
   */
  private interface Sending {
    @Nullable ClassicHttpResponse send(HttpConnection connection, ClassicHttpRequest request)
        throws IOException, HttpException;
  }

  private StreamedResponse exchange(Attempt attempt, long deadlineNanos, Sending sending) {
    HttpConnection connection;
    try {
      connection = pool.lease(attempt.node(), deadlineNanos);
    } catch (ConnectException e) {
      throw TransportFailures.of(attempt.call().name(), e);
    }
    try {
      ClassicHttpResponse early = sending.send(connection, connection.request(attempt));
      ClassicHttpResponse response = early == null ? finalResponse(connection) : early;
      if (MessageSupport.canResponseHaveBody(attempt.call().method(), response)) {
        connection.http().receiveResponseEntity(response);
      }
      return new StreamedResponse(attempt, response, connection, pool, early == null);
    } catch (IOException | HttpException e) {
      throw TransportFailures.of(attempt.call().name(), pool.fail(connection, e));
    } catch (RuntimeException | Error e) {
      pool.discard(connection);
      throw e;
    }
  }

  private static void setBody(ClassicHttpRequest request, long bytes, BodyWriter body) {
    if (bytes < 0) {
      request.addHeader("Transfer-Encoding", "chunked");
    } else {
      request.addHeader("Content-Length", Long.toString(bytes));
    }
    request.setEntity(new EntityTemplate(bytes, null, null, body::writeTo));
  }

  private static @Nullable ClassicHttpResponse sendAtOnce(
      HttpConnection connection, ClassicHttpRequest request) throws IOException, HttpException {
    connection.http().sendRequestHeader(request);
    return sendBody(connection, request);
  }

  /**
   * Sends the body when the server asks for it. If {@code patience} is not null, the body is also
   * sent after that much time without a response.
   */
  private static @Nullable ClassicHttpResponse sendWhenAsked(
      HttpConnection connection, ClassicHttpRequest request, @Nullable Timeout patience)
      throws IOException, HttpException {
    request.addHeader("Expect", "100-continue");
    connection.http().sendRequestHeader(request);
    connection.http().flush();
    if (patience == null || connection.http().isDataAvailable(patience)) {
      ClassicHttpResponse first = connection.receive();
      if (first.getCode() >= Response.SUCCESS) {
        return first;
      }
    }
    return sendBody(connection, request);
  }

  private static @Nullable ClassicHttpResponse sendBody(
      HttpConnection connection, ClassicHttpRequest request) throws IOException, HttpException {
    try {
      connection.http().sendRequestEntity(request);
      connection.http().flush();
      return null;
    } catch (IOException e) {
      return finalResponse(connection); // the server may have said why it has stopped reading
    }
  }

  private static ClassicHttpResponse finalResponse(HttpConnection connection)
      throws IOException, HttpException {
    ClassicHttpResponse response;
    do {
      response = connection.receive();
    } while (response.getCode() < Response.SUCCESS);
    return response;
  }
}
