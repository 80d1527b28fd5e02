package io.varve.etcd.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.varve.etcd.backend.Credentials;
import io.varve.etcd.backend.EtcdError;
import io.varve.etcd.backend.KeyInterval;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** The gRPC port of an {@link EtcdService}. Thread-safe. */
public final class GrpcServer implements AutoCloseable {
  static final Attributes.Key<Credentials.Certificate> CERTIFICATE =
      Attributes.Key.create("varve-certificate");
  static final Attributes.Key<ClientConnection> CONNECTION =
      Attributes.Key.create("varve-connection");

  /** Fits a large JSON Web Token. */
  private static final int MAX_METADATA_BYTES = 32 << 10;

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
    threads =
        new MultiThreadIoEventLoopGroup(
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
            new DefaultThreadFactory("varve-etcd-io", true),
            NioIoHandler.newFactory());
    try {
      NettyServerBuilder builder = builder(service, address);
      server = (tls == null ? builder : builder.sslContext(sslContext(tls))).build().start();
    } catch (IOException | RuntimeException e) {
      var _ = threads.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      throw e;
    }
    service.setPort(server.getPort());
  }

  private NettyServerBuilder builder(EtcdService service, InetSocketAddress address) {
    long maxReceivedBytes = OVERSIZE_FACTOR * service.settings().maxMessageBytes();
    ClientConnections connections = service.newConnections();
    return NettyServerBuilder.forAddress(address)
        .channelFactory(connections::newChannel)
        .bossEventLoopGroup(threads)
        .workerEventLoopGroup(threads)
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
        .addServices(definitions(service));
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
    var builder = GrpcSslContexts.configure(SslContextBuilder.forServer(tls.own()));
    if (tls.trusted() != null) {
      builder
          .trustManager(tls.trusted())
          .clientAuth(tls.needsClientCertificate() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL);
    }
    if (tls.protocols() != null) {
      builder.protocols(tls.protocols());
    }
    if (tls.ciphers() != null) {
      builder.ciphers(tls.ciphers());
    }
    return builder.build();
  }

  /** Notes the connection and the certificate for the calls. */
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
      Attributes.Builder noted = connection.toBuilder().set(CONNECTION, client);
      SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
      try {
        if (session != null && session.getPeerCertificates()[0] instanceof X509Certificate own) {
          noted.set(CERTIFICATE, Credentials.Certificate.of(own));
        }
      } catch (SSLPeerUnverifiedException _) {
        // The client has sent no certificate.
      }
      return noted.build();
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
