package io.varve.web.tomcat;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.catalina.Context;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.ActionCode;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.apache.tomcat.util.net.ApplicationBufferHandler;

/**
 * Ends each exchange. Sends the rest of the response, and makes a stopping server wait until that
 * is done. Then discards the unread part of the body, for a bounded time, so that the client sees
 * its response before the connection ends.
 */
final class ExchangeEndValve extends ValveBase {
  /*
   * Spring Boot closes all connections once no request is in a servlet or counted as asynchronous.
   * But Tomcat sends what it has buffered only after the servlet has returned, and that is all of a
   * short response. So a write could be committed and lose its response. Here each request is counted
   * as asynchronous until its response is sent; nothing but a stop reads that count.
   *
   * The server discards a body too, up to a number of bytes but without a time limit. A client that is
   * refused at once, for instance without a token, could go on for days. So what is left when this
   * valve is done stays unread, and the connection is closed.
   */
  private final Context context;
  private final long timeoutNanos;

  ExchangeEndValve(Context context, Duration timeout) {
    super(true);
    this.context = context;
    this.timeoutNanos = timeout.toNanos();
  }

  @Override
  public void invoke(Request request, Response response) throws IOException, ServletException {
    context.incrementInProgressAsyncCount();
    try {
      getNext().invoke(request, response);
      if (!request.isAsync()) {
        response.finishResponse();
      }
    } finally {
      context.decrementInProgressAsyncCount();
    }
    org.apache.coyote.Request received = request.getCoyoteRequest();
    if (request.isAsync() || received.isFinished()) {
      return;
    }
    // A read that has failed once was given its time: the client is silent or gone.
    if (received.isExceptionPresent() || !drain(received, maxBytes(request))) {
      received.action(ActionCode.DISABLE_SWALLOW_INPUT, null);
    }
  }

  /** Returns the limit from the settings of the server. */
  private static long maxBytes(Request request) {
    int max =
        request.getConnector().getProtocolHandler() instanceof AbstractHttp11Protocol<?> http
            ? http.getMaxSwallowSize()
            : 0;
    return max < 0 ? Long.MAX_VALUE : max;
  }

  /**
   * Discards the body, and returns whether its end was reached. A client that never got 100
   * Continue may never send the body.
   */
  private boolean drain(org.apache.coyote.Request request, long maxBytes) {
    if (maxBytes == 0 || (request.hasExpectation() && request.getBytesRead() == 0)) {
      return false;
    }
    DiscardingBuffer discarded = new DiscardingBuffer();
    long begun = System.nanoTime();
    long bytes = 0;
    try {
      while (!request.isFinished()) {
        int read = request.doRead(discarded);
        if (read < 0) {
          return true;
        }
        bytes += read;
        if (bytes > maxBytes || System.nanoTime() - begun > timeoutNanos) {
          return false;
        }
      }
      return true;
    } catch (IOException _) {
      return false; // the client is gone, or sends nothing
    }
  }

  /** Receives the bytes that are discarded. */
  private static final class DiscardingBuffer implements ApplicationBufferHandler {
    private ByteBuffer buffer = EMPTY_BUFFER;

    @Override
    public void setByteBuffer(ByteBuffer buffer) {
      this.buffer = buffer;
    }

    @Override
    public ByteBuffer getByteBuffer() {
      return buffer;
    }

    @Override
    public void expand(int size) {
      // Nothing is buffered.
    }
  }
}
