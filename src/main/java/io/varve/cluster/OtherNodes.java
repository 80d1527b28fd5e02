package io.varve.cluster;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.protobuf.ProtoUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.jspecify.annotations.Nullable;

/**
 * Communicates with other nodes on the port of the group, including those that are not in it yet.
 * Thread-safe.
 */
final class OtherNodes {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  /** Larger than a jumbo frame: a network that drops large packets drops entries too. */
  private static final BytesValue PADDING = BytesValue.of(ByteString.copyFrom(new byte[10_000]));

  private static final String SERVICE = "io.varve.Node";
  private static final MethodDescriptor<BytesValue, BytesValue> GREET = method("Greet");
  private static final MethodDescriptor<BytesValue, BytesValue> AWAIT_GROUP = method("AwaitGroup");

  private final InstantSource clock;
  private final @Nullable GrpcTlsConfig tls;

  OtherNodes(ClusterSettings settings, InstantSource clock) {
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
   * Returns the service with which this node answers others.
   *
   * @param awaitGroup makes this node wait to become a member
   */
  ServerServiceDefinition service(Supplier<Greeting> greeting, Runnable awaitGroup) {
    return ServerServiceDefinition.builder(SERVICE)
        .addMethod(GREET, answer(() -> greeting.get().encode(clock.millis())))
        .addMethod(
            AWAIT_GROUP,
            answer(
                () -> {
                  awaitGroup.run();
                  return new byte[0];
                }))
        .build();
  }

  private static ServerCallHandler<BytesValue, BytesValue> answer(Supplier<byte[]> answer) {
    return ServerCalls.asyncUnaryCall(
        (_, asked) -> {
          try {
            asked.onNext(BytesValue.of(ByteString.copyFrom(answer.get())));
            asked.onCompleted();
          } catch (RuntimeException e) {
            asked.onError(Status.INTERNAL.withDescription(e.getMessage()).asException());
          }
        });
  }

  /** Returns the greeting from the address of a node. Throws if there is no answer. */
  Greeting greet(Member node) throws IOException {
    ManagedChannel channel = channelTo(node);
    try {
      return greet(channel, BytesValue.getDefaultInstance(), TIMEOUT);
    } finally {
      channel.shutdownNow();
    }
  }

  /** Greets a node with a request that fills a packet. Throws if there is no answer. */
  Greeting probe(Channel channel) throws IOException {
    return greet(channel, PADDING, PROBE_TIMEOUT);
  }

  private Greeting greet(Channel channel, BytesValue request, Duration timeout) throws IOException {
    long askedMs = clock.millis();
    byte[] answer = ask(channel, GREET, request, timeout);
    return Greeting.decode(answer, askedMs, clock.millis());
  }

  /** Makes a node wait to become a member. Throws if it does not answer, or refuses. */
  void awaitGroup(Member node) throws IOException {
    ManagedChannel channel = channelTo(node);
    try {
      var _ = ask(channel, AWAIT_GROUP, BytesValue.getDefaultInstance(), TIMEOUT);
    } finally {
      channel.shutdownNow();
    }
  }

  private static byte[] ask(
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
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Returns a new channel, which the caller shuts down. Its callbacks must not block. */
  ManagedChannel channelTo(Member node) {
    NettyChannelBuilder channel =
        NettyChannelBuilder.forAddress(node.address().getHostString(), node.address().getPort())
            .proxyDetector(_ -> null) // as Ratis does
            .disableRetry()
            .directExecutor();
    return (tls == null
            ? channel.usePlaintext()
            : channel.sslContext(GrpcUtil.buildSslContextForClient(tls)))
        .build();
  }
}
