package io.varve.cluster;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
import org.apache.ratis.thirdparty.com.google.protobuf.Int64Value;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.protobuf.ProtoUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * The calls that members make besides those of Raft. The response is a number. The request names
 * the node that is meant, since another one may listen at its address by now:
 *
 * <pre>
 * | term of the caller, 8 bytes | Ratis id of the node that is called |
 * </pre>
 */
enum PeerCall {
  /** Returns the current term of the node. */
  TERM("Term"),
  /** Returns the commit index of the leader, which has confirmed that it still leads. */
  READ_INDEX("ReadIndex"),
  /** Makes a follower in the term of the caller start an election at once. Returns that term. */
  CAMPAIGN("Campaign");

  /** The response of a node that cannot do what it is asked for. */
  static final long NONE = -1;

  private static final long TIMEOUT_MS = 1_000;

  @SuppressWarnings("ImmutableEnumChecker") // a descriptor is immutable
  private final MethodDescriptor<BytesValue, Int64Value> method;

  PeerCall(String name) {
    this.method =
        MethodDescriptor.<BytesValue, Int64Value>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(MethodDescriptor.generateFullMethodName("io.varve.Peer", name))
            .setRequestMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(Int64Value.getDefaultInstance()))
            .build();
  }

  /** Whether {@code method} is one of the calls of reads, whose handlers never block. */
  static boolean isOfReads(MethodDescriptor<?, ?> method) {
    String name = method.getFullMethodName();
    return name.equals(TERM.method.getFullMethodName())
        || name.equals(READ_INDEX.method.getFullMethodName());
  }

  /** Sends the call. Fails with the status of gRPC if no response comes within a second. */
  CompletableFuture<Long> send(Channel channel, RaftPeerId to, long term) {
    ByteString head = ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, term));
    CompletableFuture<Long> response = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        newCall(channel),
        BytesValue.of(head.concat(to.toByteString())),
        new StreamObserver<>() {
          @Override
          public void onNext(Int64Value value) {
            response.complete(value.getValue());
          }

          @Override
          public void onError(Throwable cause) {
            response.completeExceptionally(cause);
          }

          @Override
          public void onCompleted() {}
        });
    return response;
  }

  /** A call may be sent for a caller whose own call ends first, and must not end with it. */
  private ClientCall<BytesValue, Int64Value> newCall(Channel channel) {
    Context callers = Context.ROOT.attach();
    try {
      return channel.newCall(
          method, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS));
    } finally {
      Context.ROOT.detach(callers);
    }
  }

  /** Returns the service of the node {@code self}; each handler gets the term of the caller. */
  static ServerServiceDefinition service(
      RaftPeerId self, Map<PeerCall, LongFunction<CompletableFuture<Long>>> handlers) {
    var service = ServerServiceDefinition.builder(TERM.method.getServiceName());
    handlers.forEach((call, handler) -> service.addMethod(call.method, serve(self, handler)));
    return service.build();
  }

  private static ServerCallHandler<BytesValue, Int64Value> serve(
      RaftPeerId self, LongFunction<CompletableFuture<Long>> handler) {
    return ServerCalls.asyncUnaryCall(
        (request, response) -> {
          ByteString bytes = request.getValue();
          CompletableFuture<Long> result =
              bytes.substring(Long.BYTES).equals(self.toByteString())
                  ? handler.apply(bytes.asReadOnlyByteBuffer().getLong())
                  : CompletableFuture.completedFuture(NONE);
          var _ =
              result.whenComplete(
                  (value, error) -> {
                    response.onNext(Int64Value.of(error == null ? value : NONE));
                    response.onCompleted();
                  });
        });
  }
}
