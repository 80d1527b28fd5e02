package io.varve.web.calls;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * The response to a {@link CallRequest}. Like a servlet's response, it is buffered, and is
 * committed when the buffer is full or closed.
 *
 * <p>A method that is not overridden here throws. For one thread at a time.
 */
public final class CallResponse extends HttpServletResponseWrapper {

  private static final HttpServletResponse UNSUPPORTED =
      UnsupportedMethods.of(HttpServletResponse.class);

  private final int partBytes;
  private final Sink sink;
  private final HeaderList headers = new HeaderList();
  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream(128);
  private final Body body = new Body();
  private int status = SC_OK;
  private boolean isCommitted;
  private boolean isClosed;

  /** The status and the headers of a response. */
  public record Head(int status, List<HeaderList.Header> headers) {}

  /** Takes a response in parts. */
  public interface Sink {
    /** Takes a part; only the first part has a head. */
    void write(@Nullable Head head, byte[] body, boolean isLast) throws IOException;
  }

  /** Creates a response that buffers at most {@code partBytes} of its body. */
  public CallResponse(int partBytes, Sink sink) {
    super(UNSUPPORTED);
    this.partBytes = partBytes;
    this.sink = sink;
  }

  private void sendFrame() throws IOException {
    Head head = isCommitted ? null : new Head(status, headers.all());
    isCommitted = true;
    sink.write(head, buffer.toByteArray(), isClosed);
    buffer.reset();
  }

  @Override
  public int getStatus() {
    return status;
  }

  @Override
  public void setStatus(int newStatus) {
    status = newStatus;
  }

  @Override
  public @Nullable String getHeader(String name) {
    return headers.first(name);
  }

  @Override
  public void setHeader(String name, @Nullable String value) {
    headers.set(name, value);
  }

  @Override
  public void addHeader(String name, String value) {
    headers.add(name, value);
  }

  @Override
  public @Nullable String getContentType() {
    return headers.first(HttpHeaders.CONTENT_TYPE);
  }

  @Override
  public void setContentType(@Nullable String type) {
    headers.set(HttpHeaders.CONTENT_TYPE, type);
  }

  @Override
  public void setContentLength(int length) {
    // The frames tell the length.
  }

  @Override
  public void setContentLengthLong(long length) {
    // The frames tell the length.
  }

  @Override
  public ServletOutputStream getOutputStream() {
    return body;
  }

  @Override
  public boolean isCommitted() {
    return isCommitted;
  }

  @Override
  public void resetBuffer() {
    buffer.reset();
  }

  @Override
  public void flushBuffer() {
    // A call has no response that is read while it is written.
  }

  private final class Body extends ServletOutputStream {

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length && !isClosed; ) {
        if (buffer.size() == partBytes) {
          sendFrame();
        }
        int piece = Math.min(length - done, partBytes - buffer.size());
        buffer.write(bytes, offset + done, piece);
        done += piece;
      }
    }

    @Override
    public void flush() throws IOException {
      if (buffer.size() > 0 && SharedRequestFilter.MEDIA_TYPE.equals(getContentType())) {
        sendFrame(); // a slow call must not hold back the responses that share its request
      }
    }

    @Override
    public void close() throws IOException {
      if (!isClosed) {
        isClosed = true;
        sendFrame();
      }
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setWriteListener(WriteListener listener) {
      throw new IllegalStateException("The response to a call supports only blocking writes.");
    }
  }
}
