package io.varve.cluster.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.cluster.proto.CallRequest;
import io.varve.cluster.proto.CallResponse;
import io.varve.cluster.proto.PeerCall;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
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
 */
public final class PeerStream {
  /** The result of a node that cannot do what it is asked for. */
  public static final long NONE = -1;

  /** How long a call waits for its response. */
  static final long TIMEOUT_MS = 1_000;

  private final RaftPeerId to;
  private final Map<Long, CompletableFuture<Long>> pending = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private final StreamObserver<CallRequest> requests;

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
              channel.newCall(PeerMethod.CALLS, CallOptions.DEFAULT), new Responses());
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
      requests.onNext(
          CallRequest.newBuilder()
              .setId(id)
              .setRecipient(to.toString())
              .setCall(call)
              .setArgument(term)
              .build());
    }
    Throwable ended = failure; // read after the put: either this or onError fails the call
    if (ended != null) {
      response.completeExceptionally(ended);
    }
    return response
        .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .whenComplete((_, _) -> pending.keySet().remove(id));
  }

  private final class Responses implements StreamObserver<CallResponse> {
    @Override
    public void onNext(CallResponse response) {
      CompletableFuture<Long> call = pending.get(response.getId());
      if (call != null) {
        call.complete(response.getResult());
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

  /** Adds the method of the node {@code self} to a service. The handler must not block. */
  public static void addTo(
      ServerServiceDefinition.Builder service,
      RaftPeerId self,
      Function<CallRequest, CompletableFuture<Long>> handler) {
    service.addMethod(
        PeerMethod.CALLS,
        ServerCalls.asyncBidiStreamingCall(
            responses -> {
              // With a handler, a response to a caller that has gone is dropped.
              ((ServerCallStreamObserver<CallResponse>) responses).setOnCancelHandler(() -> {});
              return new Requests(self, handler, responses);
            }));
  }

  private record Requests(
      RaftPeerId self,
      Function<CallRequest, CompletableFuture<Long>> handler,
      StreamObserver<CallResponse> responses)
      implements StreamObserver<CallRequest> {
    @Override
    public void onNext(CallRequest request) {
      long id = request.getId();
      if (request.getRecipient().equals(self.toString())) {
        var _ =
            handler
                .apply(request)
                .whenComplete((value, error) -> respond(id, error == null ? value : NONE));
      } else {
        respond(id, NONE);
      }
    }

    private synchronized void respond(long id, long result) {
      responses.onNext(CallResponse.newBuilder().setId(id).setResult(result).build());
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
