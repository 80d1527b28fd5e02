package io.varve.cluster.peer;

import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.Member;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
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
import org.apache.ratis.thirdparty.io.grpc.protobuf.ProtoUtils;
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
  private static final BytesValue PADDING = BytesValue.of(ByteString.copyFrom(new byte[10_000]));

  private static final String SERVICE = "io.varve.Node";
  private static final MethodDescriptor<BytesValue, BytesValue> HANDSHAKE = method("Greet");
  private static final MethodDescriptor<BytesValue, BytesValue> PREPARE_TO_JOIN =
      method("AwaitGroup");

  /** The id of the node that sends a handshake. */
  private static final Metadata.Key<String> CALLER =
      Metadata.Key.of("varve-node-id", Metadata.ASCII_STRING_MARSHALLER);

  private final ClusterSettings settings;
  private final InstantSource clock;
  private final @Nullable GrpcTlsConfig tls;

  /** Creates a client; {@code clock} is compared with the clocks of the other nodes. */
  public PeerClient(ClusterSettings settings, InstantSource clock) {
    this.settings = settings;
    this.clock = clock;
    this.tls = GrpcConfigKeys.TLS.conf(ClusterSettings.Tls.parameters(settings.tls()));
  }

  private static MethodDescriptor<BytesValue, BytesValue> method(String name) {
    return MethodDescriptor.<BytesValue, BytesValue>newBuilder()
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name))
        .setRequestMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
        .setResponseMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
        .build();
  }

  /**
   * Returns the service with which this node responds to others.
   *
   * @param prepareToJoin makes this node wait to become a member
   * @param onCall receives the id that a calling node claims, and the address of its connection
   */
  public ServerServiceDefinition service(
      Supplier<Handshake> handshake,
      Runnable prepareToJoin,
      BiConsumer<String, InetAddress> onCall) {
    var handler = unaryHandler(() -> handshake.get().encode(clock.millis()));
    return ServerServiceDefinition.builder(SERVICE)
        .addMethod(
            HANDSHAKE,
            (call, headers) -> {
              String caller = headers.get(CALLER);
              if (caller != null
                  && call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
                      instanceof InetSocketAddress from) {
                onCall.accept(caller, from.getAddress());
              }
              return handler.startCall(call, headers);
            })
        .addMethod(
            PREPARE_TO_JOIN,
            unaryHandler(
                () -> {
                  prepareToJoin.run();
                  return new byte[0];
                }))
        .build();
  }

  private static ServerCallHandler<BytesValue, BytesValue> unaryHandler(Supplier<byte[]> response) {
    return ServerCalls.asyncUnaryCall(
        (_, asked) -> {
          try {
            asked.onNext(BytesValue.of(ByteString.copyFrom(response.get())));
            asked.onCompleted();
          } catch (RuntimeException e) {
            asked.onError(Status.INTERNAL.withDescription(e.getMessage()).asException());
          }
        });
  }

  /** Returns the handshake from the address of a node. Throws if there is no response. */
  public Handshake handshake(Member node) throws IOException {
    ManagedChannel channel = channelTo(node);
    try {
      return handshake(channel, BytesValue.getDefaultInstance(), TIMEOUT);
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

  private Handshake handshake(Channel channel, BytesValue request, Duration timeout)
      throws IOException {
    long askedMs = clock.millis();
    Metadata headers = new Metadata();
    headers.put(CALLER, settings.nodeId());
    Channel named =
        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    byte[] response = call(named, HANDSHAKE, request, timeout);
    return Handshake.decode(response, askedMs, clock.millis());
  }

  /** Makes a node wait to become a member. Throws if it does not respond, or refuses. */
  public void prepareToJoin(Member node) throws IOException {
    ManagedChannel channel = channelTo(node);
    try {
      var _ = call(channel, PREPARE_TO_JOIN, BytesValue.getDefaultInstance(), TIMEOUT);
    } finally {
      channel.shutdownNow();
    }
  }

  private static byte[] call(
      Channel channel,
      MethodDescriptor<BytesValue, BytesValue> method,
      BytesValue request,
      Duration timeout)
      throws IOException {
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    try {
      return ClientCalls.blockingUnaryCall(channel, method, options, request)
          .getValue()
          .toByteArray();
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
