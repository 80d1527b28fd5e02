package io.varve.etcd.server;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.varve.etcd.model.Credentials;
import io.varve.etcd.server.HttpConnection.Part;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One request of an {@link HttpConnection}. */
final class NettyHttpCall implements HttpCall {
  /** How much of an unread body is discarded, so that the client can read the refusal. */
  private static final long MAX_DISCARDED_BYTES = 32 << 20;

  /** Matches the scheme and authority that precede the path in an absolute request target. */
  private static final Pattern ORIGIN = Pattern.compile("(?i)^https?://[^/]*");

  private final HttpConnection connection;
  private final ClientConnection client;
  private final HttpRequest request;
  private final long bodyDeadlineNanos = System.nanoTime() + HttpConnection.TIMEOUT_NANOS;
  private ByteBuffer unread = ByteBuffer.allocate(0);
  private boolean awaitsContinue;
  private boolean hasWholeBody;

  NettyHttpCall(HttpConnection connection, ClientConnection client, HttpRequest request) {
    this.connection = connection;
    this.client = client;
    this.request = request;
    this.awaitsContinue = HttpUtil.is100ContinueExpected(request);
  }

  @Override
  public String method() {
    return request.method().name();
  }

  @Override
  public String path() {
    return ORIGIN.matcher(request.uri().split("\\?", 2)[0]).replaceFirst("");
  }

  @Override
  public String query() {
    int mark = request.uri().indexOf('?');
    return mark < 0 ? "" : request.uri().substring(mark + 1);
  }

  @Override
  public @Nullable String header(String name) {
    return request.headers().get(name);
  }

  @Override
  public Credentials credentials() {
    return client.credentials(tokenHeader());
  }

  @Override
  public void setCaller(@Nullable String callerId) {
    client.setCaller(callerId);
  }

  @Override
  public String authority() {
    return client.authority(request.headers().get(HttpHeaderNames.HOST));
  }

  @Override
  public boolean isOnHttpPort() {
    return false;
  }

  @Override
  public InputStream body() throws IOException {
    if (awaitsContinue) {
      awaitsContinue = false;
      connection.send(
          new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
    return new InputStream() {
      @Override
      public int read() throws IOException {
        return hasMore() ? Byte.toUnsignedInt(unread.get()) : -1;
      }

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        if (!hasMore()) {
          return -1;
        }
        int count = Math.min(length, unread.remaining());
        unread.get(target, offset, count);
        return count;
      }
    };
  }

  private boolean hasMore() throws IOException {
    if (!unread.hasRemaining() && !hasWholeBody) {
      if (connection.take(bodyDeadlineNanos - System.nanoTime()) instanceof Part.Bytes(var bytes)) {
        unread = ByteBuffer.wrap(bytes);
      } else {
        hasWholeBody = true;
      }
    }
    return unread.hasRemaining();
  }

  @Override
  public OutputStream respond(int status, String mediaType) throws IOException {
    var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
    head.headers().set(HttpHeaderNames.CONTENT_TYPE, mediaType);
    HttpUtil.setTransferEncodingChunked(head, isHttp11());
    HttpUtil.setKeepAlive(head, isKeptAlive());
    connection.send(head);
    return new OutputStream() {
      @Override
      public void write(int one) throws IOException {
        sendChunk(ByteBuffer.wrap(new byte[] {(byte) one}));
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        sendChunk(ByteBuffer.wrap(bytes, offset, length));
      }
    };
  }

  /**
   * Whether the request uses HTTP/1.1. HTTP/1.0 has no chunks, so a response in that version ends
   * by closing the connection.
   */
  private boolean isHttp11() {
    return request.protocolVersion().equals(HttpVersion.HTTP_1_1);
  }

  private boolean isKeptAlive() {
    return isHttp11() && HttpUtil.isKeepAlive(request) && !awaitsContinue;
  }

  @Override
  public void sendChunk(ByteBuffer bytes) throws IOException {
    connection.send(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes)));
  }

  @Override
  public boolean isClosedByClient() {
    return !connection.channel().isActive();
  }

  /** Ends the response. Returns whether the connection can take another request. */
  boolean finish() throws IOException {
    connection.send(LastHttpContent.EMPTY_LAST_CONTENT);
    for (long discarded = 0; !awaitsContinue && discarded < MAX_DISCARDED_BYTES && hasMore(); ) {
      discarded += unread.remaining();
      unread.position(unread.limit());
    }
    return hasWholeBody && isKeptAlive() && !(connection.channel() instanceof Http2StreamChannel);
  }
}
