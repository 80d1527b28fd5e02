package io.varve.etcd.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.varve.etcd.server.ProtocolDetector.Protocol;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Builds the pipeline of a new connection: TLS first, and then the handlers of the protocol that
 * the client speaks. One port thus serves gRPC and the JSON gateway, as etcd's client port does.
 *
 * @param tls null for plain text
 */
record ConnectionSetup(EtcdService service, @Nullable SslContext tls) {
  /**
   * The maximum number of concurrent requests on an HTTP/2 connection of the gateway if
   * authentication is off.
   */
  private static final int MAX_STREAMS = 100;

  /**
   * Adds the first handlers to a channel that is not registered yet.
   *
   * @param grpc hands the channel to gRPC, and then runs the given task on the channel's thread
   */
  void begin(Channel channel, ClientConnection client, Executor grpc) {
    var detector = new ProtocolDetector(protocol -> serve(protocol, channel, client, grpc));
    if (tls != null) {
      SslHandler handler = tls.newHandler(channel.alloc());
      handler.setHandshakeTimeoutMillis(0); // the detector has a timeout
      handler
          .engine()
          .setHandshakeApplicationProtocolSelector((_, offered) -> detector.select(offered));
      channel.pipeline().addLast(handler);
    }
    channel.pipeline().addLast(detector);
  }

  private void serve(Protocol protocol, Channel channel, ClientConnection client, Executor grpc) {
    ChannelPipeline pipeline = channel.pipeline();
    SslHandler handler = pipeline.get(SslHandler.class);
    if (handler != null) {
      client.setSession(handler.engine().getSession());
    }
    channel.config().setAutoRead(false);
    Runnable passOn =
        () -> {
          channel.config().setAutoRead(true);
          if (pipeline.get(ProtocolDetector.class) != null) { // unless the client has left
            pipeline.remove(ProtocolDetector.class);
          }
        };
    switch (protocol) {
      case GRPC -> grpc.execute(passOn);
      case HTTP_1 -> {
        var limits = new HttpDecoderConfig().setMaxHeaderSize(GrpcServer.MAX_METADATA_BYTES);
        pipeline.addLast(new HttpServerCodec(limits), new HttpConnection(service, client));
        channel.eventLoop().execute(passOn);
      }
      case HTTP_2 -> {
        addHttp2(pipeline, client);
        channel.eventLoop().execute(passOn);
      }
    }
  }

  /**
   * Adds the HTTP/2 handlers of the gateway. With authentication, a connection runs one request at
   * a time, which limits the heap that an unauthenticated client can use.
   */
  private void addHttp2(ChannelPipeline pipeline, ClientConnection client) {
    Http2Settings settings =
        Http2Settings.defaultSettings()
            .maxConcurrentStreams(service.requiresCredentials() ? 1 : MAX_STREAMS)
            .maxHeaderListSize(GrpcServer.MAX_METADATA_BYTES);
    var streams =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel stream) {
            stream.pipeline().addLast(new Http2StreamFrameToHttpObjectCodec(true));
            stream.pipeline().addLast(new HttpConnection(service, client));
          }
        };
    pipeline.addLast(
        Http2FrameCodecBuilder.forServer().initialSettings(settings).build(),
        new Http2MultiplexHandler(streams),
        new ChannelInboundHandlerAdapter() {
          @Override
          public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
          }
        });
  }
}
