package io.varve.web.filter;

import io.varve.evm.Chain;
import io.varve.model.LimitErrors;
import io.varve.web.http.ArrayInputStream;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Set;

/**
 * Bounds the time in which a body must arrive. The server itself bounds only each read, so a client
 * that sends a byte from time to time could keep its request open without end.
 */
record BodyTimeoutFilter(Duration timeout) implements ApiFilter {
  /** Bulk loads and backup uploads, which have no deadline because they buffer little data. */
  private static final Set<String> STREAMED_PATHS = Set.of("/v1/bulk", "/v1/admin/restore");

  /** Each MB that has arrived extends the time by a second. */
  private static final int BYTES_PER_SECOND = 1 << 20;

  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws Exception {
    // The length is -1 for a chunked body and for no body.
    if (request.getContentLengthLong() != 0 && !isStreamed(request)) {
      request.decorateBody(TimedStream::new);
    }
    chain.proceed(response);
  }

  /** Whether the raw path is exempt from the deadline. A differently encoded path is not. */
  private static boolean isStreamed(HttpServletRequest request) {
    String uri = request.getRequestURI();
    String context = request.getServletContext().getContextPath();
    return uri.startsWith(context) && STREAMED_PATHS.contains(uri.substring(context.length()));
  }

  /** Used by one thread. */
  private final class TimedStream extends ArrayInputStream {
    private final InputStream body;

    /** When the body was first read. A client may delay sending the body until that moment. */
    private long startedNanos;

    private boolean isStarted;
    private long bytesRead;

    TimedStream(InputStream body) {
      this.body = body;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (!isStarted) {
        isStarted = true;
        startedNanos = System.nanoTime();
      }
      int some = body.read(target, offset, length);
      bytesRead += Math.max(0, some);
      Duration allowed = timeout.plusSeconds(bytesRead / BYTES_PER_SECOND);
      if (System.nanoTime() - startedNanos > allowed.toNanos()) {
        throw LimitErrors.requestTimeout(allowed.toMillis());
      }
      return some;
    }
  }
}
