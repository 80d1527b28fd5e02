package io.varve.cluster.peer;

import com.google.protobuf.ByteString;
import io.varve.cluster.migration.VersionCheck;
import io.varve.cluster.migration.VersionCheck.OutdatedException;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.HttpAddress;
import io.varve.cluster.model.Member;
import io.varve.cluster.proto.Empty;
import io.varve.cluster.proto.HandshakeRequest;
import io.varve.cluster.proto.HandshakeResponse;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptors;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.jspecify.annotations.Nullable;

/**
 * Sends handshakes and probes to other nodes on the cluster port, and responds to their handshakes
 * and probes. The nodes need not be members. Thread-safe.
 */
public final class PeerClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The padding of a probe, which is larger than a jumbo frame. The probe then detects a network
   * that drops large packets, which would drop Raft entries too.
   */
  private static final HandshakeRequest PADDING =
      HandshakeRequest.newBuilder().setPadding(ByteString.copyFrom(new byte[10_000])).build();

  /** The id of the node that sends a handshake. */
  private static final Metadata.Key<String> CALLER =
      Metadata.Key.of("varve-node-id", Metadata.ASCII_STRING_MARSHALLER);

  private final ClusterSettings settings;
  private final InstantSource clock;
  private final IntSupplier storeFormat;
  private final @Nullable GrpcTlsConfig tls;

  /**
   * Creates a client; {@code clock} is compared with the clocks of the other nodes, and {@code
   * storeFormat} returns the format that they must read, or 0 if no store is open.
   */
  public PeerClient(ClusterSettings settings, InstantSource clock, IntSupplier storeFormat) {
    this.storeFormat = storeFormat;
    this.settings = settings;
    this.clock = clock;
    this.tls = settings.tls() == null ? null : settings.tls().config();
  }

  /**
   * Adds the methods that this class calls to a service.
   *
   * @param onCall receives the id that the sender of a handshake claims, and its address
   * @param onJoin serves {@link #prepareToJoin}
   */
  public void addTo(
      ServerServiceDefinition.Builder service,
      Supplier<HandshakeResponse.Builder> handshake,
      BiConsumer<String, InetAddress> onCall,
      Consumer<Map<String, HttpAddress>> onJoin) {
    ServerCallHandler<HandshakeRequest, HandshakeResponse> handler =
        unaryHandler(_ -> handshake.get().setTimeMs(clock.millis()).build());
    service.addMethod(
        PeerMethod.HANDSHAKE,
        (call, headers) -> {
          String caller = headers.get(CALLER);
          if (caller != null
              && call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
                  instanceof InetSocketAddress from) {
            onCall.accept(caller, from.getAddress());
          }
          return handler.startCall(call, headers);
        });
    service.addMethod(
        PeerMethod.JOIN,
        unaryHandler(
            members -> {
              onJoin.accept(HttpAddress.decode(members));
              return Empty.getDefaultInstance();
            }));
  }

  /**
   * Whether a process other than {@code own} responds as this node, at the address of this node.
   */
  public boolean isIdTaken(String own) {
    try {
      Handshake there = handshake(settings.self());
      return there.clusterName().equals(settings.clusterName())
          && there.nodeId().equals(settings.nodeId())
          && !there.process().equals(own);
    } catch (IOException _) {
      return false;
    }
  }

  private static <Q, R> ServerCallHandler<Q, R> unaryHandler(Function<Q, R> response) {
    return ServerCalls.asyncUnaryCall(
        (request, asked) -> {
          try {
            asked.onNext(response.apply(request));
            asked.onCompleted();
          } catch (RuntimeException e) {
            asked.onError(Status.INTERNAL.withDescription(e.getMessage()).asException());
          }
        });
  }

  /**
   * Returns the handshake from the address of a node. Throws if there is no response, and {@link
   * OutdatedException} if the node is too old.
   */
  public Handshake handshake(Member node) throws IOException {
    ManagedChannel channel = channelTo(node);
    try {
      return handshake(channel, HandshakeRequest.getDefaultInstance(), TIMEOUT);
    } finally {
      channel.shutdownNow();
    }
  }

  /** Whether the node responds at {@code address}. Its certificate is checked as usual. */
  boolean isAt(Member node, InetAddress address) {
    int port = node.address().getPort();
    ManagedChannel channel =
        build(
            NettyChannelBuilder.forAddress(new InetSocketAddress(address, port))
                .overrideAuthority(node.address().getHostString() + ":" + port));
    try {
      Handshake there = probe(channel);
      return there.clusterName().equals(settings.clusterName()) && there.nodeId().equals(node.id());
    } catch (IOException _) {
      return false;
    } finally {
      channel.shutdownNow();
    }
  }

  /** Requests a handshake with a request that fills a packet. Throws if there is no response. */
  Handshake probe(Channel channel) throws IOException {
    return handshake(channel, PADDING, PROBE_TIMEOUT);
  }

  private Handshake handshake(Channel channel, HandshakeRequest request, Duration timeout)
      throws IOException {
    long askedMs = clock.millis();
    Metadata headers = new Metadata();
    headers.put(CALLER, settings.nodeId());
    Channel named =
        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    HandshakeResponse response;
    try {
      response = call(named, PeerMethod.HANDSHAKE, request, timeout);
    } catch (IOException e) {
      boolean isUnknown = Status.fromThrowable(e).getCode() == Status.Code.UNIMPLEMENTED;
      throw isUnknown && knowsOnlyOldHandshake(channel) ? VersionCheck.tooOld() : e;
    }
    VersionCheck.require(response.getStoreFormat(), storeFormat.getAsInt());
    return Handshake.decode(response, askedMs, clock.millis());
  }

  /** The preceding release knows both handshakes, and may have started between the calls. */
  private static boolean knowsOnlyOldHandshake(Channel channel) {
    return responds(channel, PeerMethod.OLD_HANDSHAKE, Empty.getDefaultInstance())
        && !responds(channel, PeerMethod.HANDSHAKE, HandshakeRequest.getDefaultInstance());
  }

  private static <Q> boolean responds(Channel channel, MethodDescriptor<Q, ?> method, Q request) {
    try {
      var _ = call(channel, method, request, PROBE_TIMEOUT);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** Makes a node wait to become a member. Throws if it does not respond, or refuses. */
  public void prepareToJoin(Member node, Map<String, HttpAddress> members) throws IOException {
    ManagedChannel channel = channelTo(node);
    try {
      var _ = call(channel, PeerMethod.JOIN, HttpAddress.encode(members), TIMEOUT);
    } finally {
      channel.shutdownNow();
    }
  }

  private static <Q, R> R call(
      Channel channel, MethodDescriptor<Q, R> method, Q request, Duration timeout)
      throws IOException {
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    try {
      return ClientCalls.blockingUnaryCall(channel, method, options, request);
    } catch (StatusRuntimeException e) {
      throw new IOException(reason(e, timeout), e);
    }
  }

  /** Returns why a call has failed, in words that do not change from one attempt to the next. */
  private static String reason(StatusRuntimeException failure, Duration timeout) {
    Status status = failure.getStatus();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String known =
          switch (cause) {
            case UnknownHostException _ -> "unknown host";
            case NoRouteToHostException _ -> "no route to host";
            case ConnectException _ -> "connection refused";
            case SSLException tls -> "TLS handshake failed: " + tls.getMessage();
            default -> "";
          };
      if (!known.isEmpty()) {
        return known;
      }
    }
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED -> "no response within " + timeout.toSeconds() + " s";
      case INTERNAL -> String.valueOf(status.getDescription());
      default -> String.valueOf(failure.getMessage());
    };
  }

  /** Returns a new channel, which the caller shuts down. Its callbacks must not block. */
  public ManagedChannel channelTo(Member node) {
    return build(
        NettyChannelBuilder.forAddress(node.address().getHostString(), node.address().getPort()));
  }

  private ManagedChannel build(NettyChannelBuilder channel) {
    channel
        .proxyDetector(_ -> null) // as Ratis does
        .disableRetry()
        .directExecutor();
    return (tls == null
            ? channel.usePlaintext()
            : channel.sslContext(GrpcUtil.buildSslContextForClient(tls)))
        .build();
  }
}
