package io.varve.etcd.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.util.ResourceLeakDetector;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.model.KeyInterval;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** The port of an {@link EtcdService}: gRPC, and beside it the JSON gateway. Thread-safe. */
public final class GrpcServer implements AutoCloseable {
  static final Attributes.Key<ClientConnection> CONNECTION =
      Attributes.Key.create("varve-connection");

  /** Fits a large JSON Web Token. */
  static final int MAX_METADATA_BYTES = 32 << 10;

  /** Clients ping every 5 s or more; gRPC's default would close their connections. */
  private static final long MIN_PING_SECONDS = 1;

  /** Finds clients that have vanished, whose calls would hold their places in locks. */
  private static final long PING_SECONDS = 60;

  /**
   * A message of up to so many times the limit is received, so that it gets etcd's error. gRPC
   * refuses a larger one with the same code, and with a text of its own.
   */
  private static final long OVERSIZE_FACTOR = 4;

  private static final long STOP_SECONDS = 5;

  private final EventLoopGroup threads;
  private final Server server;

  /**
   * The TLS of the port.
   *
   * @param trusted verifies the certificates of clients; null if none is asked for
   * @param needsClientCertificate whether a client without one is refused
   * @param protocols the enabled versions, or null for those of the JDK
   * @param ciphers the enabled cipher suites, or null for those that HTTP/2 allows
   */
  public record Tls(
      KeyManager own,
      @Nullable TrustManager trusted,
      boolean needsClientCertificate,
      @Nullable List<String> protocols,
      @Nullable List<String> ciphers) {}

  /** Listens at {@code address}. Throws {@link IOException} if it cannot. */
  public GrpcServer(EtcdService service, InetSocketAddress address, @Nullable Tls tls)
      throws IOException {
    // It records a stack trace for one buffer in 128. Only this API uses this copy of Netty.
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    var setup = new ConnectionSetup(service, tls == null ? null : sslContext(tls));
    threads = ClientConnections.newThreads();
    try {
      server = builder(service, address, service.newConnections(setup)).build().start();
    } catch (IOException | RuntimeException e) {
      var _ = threads.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      throw e;
    }
    service.setPort(server.getPort());
  }

  private NettyServerBuilder builder(
      EtcdService service, InetSocketAddress address, ClientConnections connections) {
    long maxReceivedBytes = OVERSIZE_FACTOR * service.settings().maxMessageBytes();
    return NettyServerBuilder.forAddress(address)
        .channelFactory(connections::newChannel)
        .bossEventLoopGroup(threads)
        .workerEventLoopGroup(threads)
        .withChildOption(ChannelOption.SO_KEEPALIVE, null) // set earlier, while it cannot fail
        .directExecutor()
        .maxInboundMessageSize((int) Math.min(maxReceivedBytes, Integer.MAX_VALUE))
        .maxInboundMetadataSize(MAX_METADATA_BYTES)
        .permitKeepAliveTime(MIN_PING_SECONDS, TimeUnit.SECONDS)
        .permitKeepAliveWithoutCalls(true)
        .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
        .addTransportFilter(new ConnectionFilter(connections))
        .addStreamTracerFactory(
            new ServerStreamTracer.Factory() {
              @Override
              public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new InboundBytes(service.allocate());
              }
            })
        .fallbackHandlerRegistry(new UnimplementedRegistry())
        .addServices(definitions(service));
  }

  /** Refuses the calls that Varve lacks with a text that names its own way. */
  private static final class UnimplementedRegistry extends HandlerRegistry {
    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
        String name, @Nullable String authority) {
      EtcdException error = UnimplementedCalls.errorOf("/" + name);
      if (error == null) {
        return null;
      }
      return ServerMethodDefinition.create(
          MethodDescriptor.newBuilder(new StreamMarshaller(), new StreamMarshaller())
              .setFullMethodName(name)
              .setType(MethodDescriptor.MethodType.UNKNOWN)
              .build(),
          (call, _) -> {
            call.close(error.code().toStatus().withDescription(error.text()), new Metadata());
            return new ServerCall.Listener<>() {};
          });
    }
  }

  private static List<ServerServiceDefinition> definitions(EtcdService service) {
    Map<String, ServerServiceDefinition.Builder> byName = new HashMap<>();
    for (Method method : Method.values()) {
      byName
          .computeIfAbsent(
              Objects.requireNonNull(method.descriptor().getServiceName()),
              ServerServiceDefinition::builder)
          .addMethod(
              withRawMessages(method),
              (call, headers) ->
                  new GrpcExchange(service, method, call, headers, InboundBytes.KEY.get()).start());
    }
    return byName.values().stream().map(ServerServiceDefinition.Builder::build).toList();
  }

  /** Requests are parsed later: gRPC would do it on Netty's thread, and fail with INTERNAL. */
  private static MethodDescriptor<ByteString, InputStream> withRawMessages(Method method) {
    return method.descriptor().toBuilder(new RawMarshaller(), new StreamMarshaller()).build();
  }

  /** The exchange encodes its responses, since watches share some encodings. */
  private static final class StreamMarshaller implements MethodDescriptor.Marshaller<InputStream> {
    @Override
    public InputStream stream(InputStream message) {
      return message;
    }

    @Override
    public InputStream parse(InputStream message) {
      return message;
    }
  }

  private static final class RawMarshaller implements MethodDescriptor.Marshaller<ByteString> {
    @Override
    public InputStream stream(ByteString message) {
      return message.newInput();
    }

    /** Bytes that cannot be decompressed become a message that cannot be parsed. */
    @Override
    public ByteString parse(InputStream message) {
      try {
        return UnsafeByteOperations.unsafeWrap(
            message instanceof KnownLength
                ? message.readNBytes(message.available())
                : message.readNBytes(InboundBytes.KEY.get().maxInflatedBytes()));
      } catch (IOException | StatusRuntimeException _) {
        return KeyInterval.ZERO;
      }
    }
  }

  private static SslContext sslContext(Tls tls) throws IOException {
    var builder =
        SslContextBuilder.forServer(tls.own())
            .sslProvider(SslProvider.JDK)
            .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE);
    if (tls.trusted() != null) {
      builder
          .trustManager(tls.trusted())
          .clientAuth(tls.needsClientCertificate() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL);
    }
    if (tls.protocols() != null) {
      builder.protocols(tls.protocols());
    }
    if (tls.ciphers() != null) {
      builder.ciphers(tls.ciphers(), IdentityCipherSuiteFilter.INSTANCE);
    }
    return builder.build();
  }

  /** Notes the connection for the calls. */
  private static final class ConnectionFilter extends ServerTransportFilter {
    private final ClientConnections connections;

    ConnectionFilter(ClientConnections connections) {
      this.connections = connections;
    }

    @Override
    public Attributes transportReady(Attributes connection) {
      ClientConnection client =
          connections.between(
              connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
              connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
      if (client == null) {
        throw EtcdError.CANCELED.exception();
      }
      return connection.toBuilder().set(CONNECTION, client).build();
    }
  }

  public int port() {
    return server.getPort();
  }

  /** Stops listening, and gives running calls a few seconds. Stop the service first. */
  @Override
  public void close() {
    try {
      var _ = server.shutdown().awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      server.shutdownNow();
      threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(STOP_SECONDS * 1000);
    }
  }
}
