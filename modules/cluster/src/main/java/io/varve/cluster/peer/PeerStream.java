package io.varve.cluster.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.protobuf.ProtoUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC stream that carries each {@link PeerCall} to a node. A stream is used because setting up
 * a gRPC call for each read index would cost more than sending the request. Responses may come in
 * any order. A request names its intended recipient, because another node may now listen at the
 * same address. Thread-safe.
 *
 * <pre>
 * request:  | id, 8 bytes | call, 1 byte | term of the caller, 8 bytes | Ratis id of the node |
 * response: | id, 8 bytes | result, 8 bytes |
 * </pre>
 */
public final class PeerStream {
  static final MethodDescriptor<BytesValue, BytesValue> METHOD =
      MethodDescriptor.<BytesValue, BytesValue>newBuilder()
          .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
          .setFullMethodName("io.varve.Peer/Calls")
          .setRequestMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
          .setResponseMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
          .build();

  /** How long a call waits for its response. */
  static final long TIMEOUT_MS = 1_000;

  private static final int HEAD_BYTES = Long.BYTES + 1 + Long.BYTES;
  private static final List<PeerCall> CALLS = List.of(PeerCall.values());

  private final RaftPeerId to;
  private final Map<Long, CompletableFuture<Long>> pending = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private final StreamObserver<BytesValue> requests;

  @GuardedBy("this")
  private long nextId;

  /** Why the stream has ended; null while it is open. */
  private volatile @Nullable Throwable failure;

  /** Opens a stream, which lasts until it fails or the channel is shut down by force. */
  PeerStream(Channel channel, RaftPeerId to) {
    this.to = to;
    // It may be opened for a caller whose own call ends first, and must not end with it.
    Context callers = Context.ROOT.attach();
    try {
      this.requests =
          ClientCalls.asyncBidiStreamingCall(
              channel.newCall(METHOD, CallOptions.DEFAULT), new Responses());
    } finally {
      Context.ROOT.detach(callers);
    }
  }

  boolean isOpen() {
    return failure == null;
  }

  /**
   * Sends a call. The result fails if no response arrives within a second. If the stream fails, the
   * result fails with the status of the stream.
   */
  CompletableFuture<Long> send(PeerCall call, long term) {
    CompletableFuture<Long> response = new CompletableFuture<>();
    long id;
    synchronized (this) {
      id = nextId++;
      pending.put(id, response);
      ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
      head.putLong(id).put((byte) CALLS.indexOf(call)).putLong(term).flip();
      requests.onNext(BytesValue.of(ByteString.copyFrom(head).concat(to.toByteString())));
    }
    Throwable ended = failure; // read after the put: either this or onError fails the call
    if (ended != null) {
      response.completeExceptionally(ended);
    }
    return response
        .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .whenComplete((_, _) -> pending.keySet().remove(id));
  }

  private final class Responses implements StreamObserver<BytesValue> {
    @Override
    public void onNext(BytesValue response) {
      ByteBuffer bytes = response.getValue().asReadOnlyByteBuffer();
      CompletableFuture<Long> call = pending.get(bytes.getLong());
      if (call != null) {
        call.complete(bytes.getLong());
      }
    }

    @Override
    public void onError(Throwable cause) {
      failure = cause;
      pending.values().forEach(call -> call.completeExceptionally(cause));
    }

    @Override
    public void onCompleted() {
      onError(Status.UNAVAILABLE.withDescription("The node has closed the stream.").asException());
    }
  }

  /**
   * Returns the service of the node {@code self}. Each handler gets the term of the caller, and
   * must not block.
   */
  public static ServerServiceDefinition service(
      RaftPeerId self, Map<PeerCall, LongFunction<CompletableFuture<Long>>> handlers) {
    return ServerServiceDefinition.builder(METHOD.getServiceName())
        .addMethod(
            METHOD,
            ServerCalls.asyncBidiStreamingCall(
                responses -> {
                  // With a handler, a response to a caller that has gone is dropped.
                  ((ServerCallStreamObserver<BytesValue>) responses).setOnCancelHandler(() -> {});
                  return new Requests(self, handlers, responses);
                }))
        .build();
  }

  private record Requests(
      RaftPeerId self,
      Map<PeerCall, LongFunction<CompletableFuture<Long>>> handlers,
      StreamObserver<BytesValue> responses)
      implements StreamObserver<BytesValue> {
    @Override
    public void onNext(BytesValue request) {
      ByteBuffer head = request.getValue().asReadOnlyByteBuffer();
      long id = head.getLong();
      int call = Byte.toUnsignedInt(head.get());
      var handler = call < CALLS.size() ? handlers.get(CALLS.get(call)) : null;
      if (handler == null
          || !request.getValue().substring(HEAD_BYTES).equals(self.toByteString())) {
        respond(id, PeerCall.NONE);
      } else {
        var _ =
            handler
                .apply(head.getLong())
                .whenComplete((value, error) -> respond(id, error == null ? value : PeerCall.NONE));
      }
    }

    private synchronized void respond(long id, long result) {
      ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES).putLong(id).putLong(result).flip();
      responses.onNext(BytesValue.of(ByteString.copyFrom(bytes)));
    }

    @Override
    public void onError(Throwable cause) {
      // The caller has gone.
    }

    @Override
    public synchronized void onCompleted() {
      responses.onCompleted();
    }
  }
}
