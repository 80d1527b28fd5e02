package io.varve.web.filter;

import io.varve.web.http.ArrayInputStream;
import io.varve.web.limits.CallerTokenBuckets;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import org.springframework.http.MediaType;

/**
 * Charges a caller for the bytes of a body and its response while they pass.
 *
 * <p>Bodies and responses of bounded size pass at full speed, so that they release their memory
 * quickly, and their bytes count against later requests. Streams have no size limit, so they are
 * slowed down instead.
 */
record BandwidthThrottle(CallerTokenBuckets rate, String caller) {
  /** The maximum number of bytes that a stream passes between two pauses. */
  private static final int STEP_BYTES = 8192;

  InputStream wrap(HttpServletRequest request, InputStream body) {
    boolean isStream = request.getServletPath().equals("/v1/bulk"); // in any spelling
    return new ArrayInputStream() {
      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        int some = body.read(target, offset, isStream ? Math.min(length, STEP_BYTES) : length);
        charge(Math.max(0, some), isStream);
        return some;
      }
    };
  }

  HttpServletResponse wrap(HttpServletResponse response) {
    return new HttpServletResponseWrapper(response) {
      @Override
      public ServletOutputStream getOutputStream() throws IOException {
        return new ThrottledOutput(super.getOutputStream(), response);
      }
    };
  }

  private void charge(int bytes, boolean isStream) throws InterruptedIOException {
    long waitNanos = rate.take(caller, bytes);
    try {
      TimeUnit.NANOSECONDS.sleep(isStream ? waitNanos : 0);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The service is shutting down.");
    }
  }

  private final class ThrottledOutput extends ServletOutputStream {
    private final ServletOutputStream out;
    private final HttpServletResponse response;

    ThrottledOutput(ServletOutputStream out, HttpServletResponse response) {
      this.out = out;
      this.response = response;
    }

    @Override
    public void write(int one) throws IOException {
      charge(1, isStream());
      out.write(one);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      boolean isStream = isStream();
      int step = isStream ? STEP_BYTES : length;
      for (int sent = 0; sent < length; sent += step) {
        int some = Math.min(step, length - sent);
        charge(some, isStream);
        out.write(bytes, offset + sent, some);
      }
    }

    private boolean isStream() {
      String type = String.valueOf(response.getContentType());
      return type.startsWith(MediaType.APPLICATION_NDJSON_VALUE)
          || type.startsWith(MediaType.TEXT_EVENT_STREAM_VALUE);
    }

    @Override
    public void flush() throws IOException {
      out.flush();
    }

    @Override
    public void close() throws IOException {
      out.close();
    }

    @Override
    public boolean isReady() {
      return out.isReady();
    }

    @Override
    public void setWriteListener(WriteListener listener) {
      out.setWriteListener(listener);
    }
  }
}
