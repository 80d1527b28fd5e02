package io.varve.web.calls;

import io.varve.web.http.SecurityHeaders;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * The response to a call of a shared request. Like a servlet's response, it is buffered, and is
 * committed when the buffer is full or closed. Its bytes, which {@link FrameWriter} sends in
 * pieces, encode texts as {@link CallDecoder} does:
 *
 * <pre>
 * | status, 2 | number of headers, 2 | name and value of each, texts | body |
 * </pre>
 *
 * <p>A method that is not overridden here throws. For one thread at a time.
 */
final class CallResponse extends HttpServletResponseWrapper {
  /** The maximum body bytes in a frame, which limits how long other responses must wait. */
  private static final int FRAME_BYTES = 16 << 10;

  /** Headers for browsers and caches, which never see the response to a call. */
  private static final Set<String> OMITTED =
      Set.of(HttpHeaders.CACHE_CONTROL, HttpHeaders.VARY, SecurityHeaders.CONTENT_SECURITY_POLICY);

  private static final HttpServletResponse UNSUPPORTED =
      UnsupportedMethods.of(HttpServletResponse.class);

  private final FrameWriter frames;
  private final int index;
  private final HeaderList headers = new HeaderList();
  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream(128);
  private final Body body = new Body();
  private int status = SC_OK;
  private boolean isCommitted;
  private boolean isClosed;

  CallResponse(FrameWriter frames, int index) {
    super(UNSUPPORTED);
    this.frames = frames;
    this.index = index;
  }

  private void sendFrame() throws IOException {
    byte[] head = isCommitted ? new byte[0] : head();
    isCommitted = true;
    frames.write(index, isClosed, head, buffer.toByteArray());
    buffer.reset();
  }

  private byte[] head() {
    int bytes = 2 * Short.BYTES;
    for (HeaderList.Header header : headers.all()) {
      bytes += 2 * Short.BYTES + header.name().length() + header.value().length();
    }
    ByteBuffer head =
        ByteBuffer.allocate(bytes).putShort((short) status).putShort((short) headers.all().size());
    for (HeaderList.Header header : headers.all()) {
      put(head, header.name());
      put(head, header.value());
    }
    return head.array();
  }

  private static void put(ByteBuffer head, String text) {
    head.putShort((short) text.length()).put(text.getBytes(StandardCharsets.ISO_8859_1));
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
    if (!OMITTED.contains(name)) {
      headers.set(name, value);
    }
  }

  @Override
  public void addHeader(String name, String value) {
    if (!OMITTED.contains(name)) {
      headers.add(name, value);
    }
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
        if (buffer.size() == FRAME_BYTES) {
          sendFrame();
        }
        int piece = Math.min(length - done, FRAME_BYTES - buffer.size());
        buffer.write(bytes, offset + done, piece);
        done += piece;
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
