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

/** The port of an {@link EtcdService}, which serves both gRPC and the JSON gateway. Thread-safe. */
public final class GrpcServer implements AutoCloseable {
  static final Attributes.Key<ClientConnection> CONNECTION =
      Attributes.Key.create("varve-connection");

  /** The maximum size of the metadata, which is enough for a large JSON Web Token. */
  static final int MAX_METADATA_BYTES = 32 << 10;

  /**
   * The shortest ping interval allowed. Clients ping as often as every 5 s, and with gRPC's default
   * the server would close their connections.
   */
  private static final long MIN_PING_SECONDS = 1;

  /**
   * The interval of the server's pings. Pings detect vanished clients, whose calls would otherwise
   * keep their places in the queues of locks.
   */
  private static final long PING_SECONDS = 60;

  /**
   * A message of up to this multiple of the request limit is received, so that it can be refused
   * with etcd's error text. gRPC refuses a larger message with the same code but a different text.
   */
  private static final long OVERSIZE_FACTOR = 4;

  private static final long STOP_SECONDS = 5;

  private final EventLoopGroup threads;
  private final Server server;

  /**
   * The TLS of the port.
   *
   * @param trusted verifies the certificates of clients; null if the port does not ask for
   *     certificates
   * @param needsClientCertificate whether a client without a certificate is refused
   * @param protocols the enabled TLS versions, or null for the JDK's defaults
   * @param ciphers the enabled cipher suites, or null for the suites that HTTP/2 allows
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

  /** Refuses the calls that Varve does not implement, with a message that names the alternative. */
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

  /**
   * Returns a method that passes its requests on as bytes. Otherwise gRPC would parse them on
   * Netty's thread, and would report a malformed request as INTERNAL.
   */
  private static MethodDescriptor<ByteString, InputStream> withRawMessages(Method method) {
    return method.descriptor().toBuilder(new RawMarshaller(), new StreamMarshaller()).build();
  }

  /**
   * Passes encoded responses through. The exchange encodes responses itself, because watches share
   * some of their encoded events.
   */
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

  /** Makes the connection available to its calls. */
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
