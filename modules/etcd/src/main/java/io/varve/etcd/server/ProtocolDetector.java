package io.varve.etcd.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.varve.etcd.model.EtcdSettings;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects from the first bytes of a connection, after TLS, whether the connection carries gRPC or
 * the JSON gateway. The detector keeps those bytes until it is removed from the pipeline.
 *
 * <p>An HTTP/2 connection is treated as gRPC, unless the client has also offered HTTP/1.1 in its
 * TLS handshake. Both curl and some gRPC clients offer both protocols, so in that case the content
 * type of the first request decides.
 */
final class ProtocolDetector extends ByteToMessageDecoder {
  /**
   * How long to wait for the first request. The wait is limited because gRPC clients may wait for
   * the server's settings before they send a request.
   */
  private static final long FIRST_REQUEST_MS = 1000;

  /** The idle timeout, which equals the default on the HTTP port. */
  private static final long IDLE_SECONDS = 20;

  enum Protocol {
    GRPC,
    HTTP_1,
    HTTP_2
  }

  private final Consumer<Protocol> onDetected;
  private @Nullable Future<?> idleTimeout;
  private boolean hasOfferedHttp1;
  private boolean isWaiting;
  private boolean isDetected;

  /** Creates a detector. {@code onDetected} runs once, on the thread of the connection. */
  ProtocolDetector(Consumer<Protocol> onDetected) {
    this.onDetected = onDetected;
  }

  /** Chooses among the protocols that a client offers with ALPN; empty for none. */
  String select(List<String> offered) {
    hasOfferedHttp1 = offered.contains(ApplicationProtocolNames.HTTP_1_1);
    if (offered.contains(ApplicationProtocolNames.HTTP_2)) {
      return ApplicationProtocolNames.HTTP_2;
    }
    return hasOfferedHttp1 ? ApplicationProtocolNames.HTTP_1_1 : "";
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    idleTimeout =
        context
            .executor()
            .schedule(
                () -> {
                  var _ = context.close();
                },
                IDLE_SECONDS,
                TimeUnit.SECONDS);
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    Objects.requireNonNull(idleTimeout).cancel(false);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf received, List<Object> unused) {
    if (isDetected) {
      return;
    }
    ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
    int length = Math.min(preface.readableBytes(), received.readableBytes());
    if (!ByteBufUtil.equals(preface, 0, received, received.readerIndex(), length)) {
      detect(Protocol.HTTP_1);
    } else if (length == preface.readableBytes()) {
      Protocol protocol =
          hasOfferedHttp1
              ? ofFirstRequest(context, received.duplicate().skipBytes(length))
              : Protocol.GRPC;
      if (protocol != null) {
        detect(protocol);
      } else if (!isWaiting) {
        isWaiting = true;
        var _ =
            context
                .executor()
                .schedule(() -> detect(Protocol.GRPC), FIRST_REQUEST_MS, TimeUnit.MILLISECONDS);
      }
    }
  }

  private void detect(Protocol protocol) {
    if (!isDetected) {
      isDetected = true;
      onDetected.accept(protocol);
    }
  }

  /** Returns null until the headers of a request are complete. */
  private static @Nullable Protocol ofFirstRequest(ChannelHandlerContext context, ByteBuf frames) {
    var first = new FirstRequest();
    var headers = new DefaultHttp2HeadersDecoder(false, GrpcServer.MAX_METADATA_BYTES);
    boolean isTooLong = frames.readableBytes() > EtcdSettings.STRANGER_BYTES;
    try (var reader = new DefaultHttp2FrameReader(headers)) {
      reader.readFrame(context, frames, first);
    } catch (Http2Exception _) {
      return Protocol.GRPC; // its server reports the error
    }
    return first.protocol == null && isTooLong ? Protocol.GRPC : first.protocol;
  }

  private static final class FirstRequest extends Http2FrameAdapter {
    private @Nullable Protocol protocol;

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context, int stream, Http2Headers headers, int padding, boolean end) {
      String type = String.valueOf(headers.get(HttpHeaderNames.CONTENT_TYPE));
      if (protocol == null) {
        protocol = type.startsWith("application/grpc") ? Protocol.GRPC : Protocol.HTTP_2;
      }
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int stream,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean isExclusive,
        int padding,
        boolean end) {
      onHeadersRead(context, stream, headers, padding, end);
    }
  }

  /**
   * Handles a failed handshake or a connection reset. No error can be sent to the client, because
   * the protocol is not known yet.
   */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }
}
