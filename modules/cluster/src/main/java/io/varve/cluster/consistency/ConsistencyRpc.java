package io.varve.cluster.consistency;

import static java.util.Objects.requireNonNull;

import io.varve.cluster.model.Member;
import io.varve.cluster.peer.PeerClient;
import io.varve.cluster.proto.StoreRequest;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.model.PathRedactor;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusException;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * Carries the calls with which nodes compare and copy their stores, on the cluster port.
 * Thread-safe.
 */
public record ConsistencyRpc(LocalRaftServer node, PeerClient peerClient) {
  /*
   * A call is one request and a stream of responses, on a connection of its own: a large copy must
   * not delay Raft's messages. How long a call takes depends on the size of the store, so it has no
   * deadline. Instead, each side gives up when the other one has been silent for too long.
   */

  /** A method, with the longest silence of a call and the handler of this node. */
  record Method<R>(
      MethodDescriptor<StoreRequest, R> grpc, Duration idleTimeout, Handler<R> handler) {}

  /** Takes the responses of a call, one after the other. */
  interface Responses<R> {
    void accept(R response) throws IOException;
  }

  /** Serves a method, on a thread of its own. */
  interface Handler<R> {
    void serve(StoreRequest request, Responses<R> responses) throws IOException;
  }

  /** Reports that the called node has refused a call because its own store needs a repair. */
  static final class NeedsRepairException extends IOException {
    private static final long serialVersionUID = 1L;

    NeedsRepairException(String reason, Throwable cause) {
      super(reason, cause);
    }
  }

  /**
   * Calls {@code peer}, and returns after its last response. Throws if the node refuses the call or
   * falls silent.
   */
  <R> void call(
      RaftPeer peer, Method<R> method, StoreRequest.Builder arguments, Responses<R> responses)
      throws IOException {
    StoreRequest request = arguments.setRecipient(peer.getId().toString()).build();
    if (peer.getId().equals(node.id())) { // a node may be unable to reach its own address
      method.handler.serve(request, responses);
      return;
    }
    Member member = node.locate(peer);
    Duration idleTimeout = method.idleTimeout;
    ManagedChannel channel = peerClient.channelTo(member);
    try {
      var call =
          ClientCalls.blockingV2ServerStreamingCall(
              channel, method.grpc, CallOptions.DEFAULT, request);
      long idleMs = idleTimeout.toMillis();
      for (R response = call.read(idleMs, TimeUnit.MILLISECONDS);
          response != null;
          response = call.read(idleMs, TimeUnit.MILLISECONDS)) {
        responses.accept(response);
      }
    } catch (StatusException e) {
      throw e.getStatus().getCode() == Status.Code.DATA_LOSS
          ? new NeedsRepairException(String.valueOf(e.getStatus().getDescription()), e)
          : new IOException(describe(member, e.getStatus()), e);
    } catch (TimeoutException e) {
      throw new IOException(
          "Node %s has sent nothing for %s s."
              .formatted(member.describe(), idleTimeout.toSeconds()),
          e);
    } catch (InterruptedException _) {
      throw interrupted();
    } finally {
      channel.shutdownNow();
    }
  }

  private static String describe(Member member, Status status) {
    return status.getCode() == Status.Code.FAILED_PRECONDITION
        ? String.valueOf(status.getDescription())
        : "The node cannot be reached (%s, %s).".formatted(member.describe(), status.getCode());
  }

  private static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("The call was interrupted.");
  }

  /** Adds a method to the service of this node. */
  <R> void addTo(ServerServiceDefinition.Builder service, Method<R> method) {
    service.addMethod(
        method.grpc,
        ServerCalls.asyncServerStreamingCall(
            (request, caller) -> {
              Responses<R> responses = paced((ServerCallStreamObserver<R>) caller, method);
              Thread.ofPlatform()
                  .name("varve-store-call")
                  .daemon()
                  .start(() -> serve(request, method.handler, responses, caller));
            }));
  }

  private <R> void serve(
      StoreRequest request, Handler<R> handler, Responses<R> responses, StreamObserver<R> caller) {
    try {
      if (!request.getRecipient().equals(node.id().toString())) {
        throw new IOException(
            "Another node, or this node with a new disk, responds at the address of this member.");
      }
      handler.serve(request, responses);
      caller.onCompleted();
    } catch (IOException | RuntimeException e) {
      Status status =
          e instanceof NeedsRepairException ? Status.DATA_LOSS : Status.FAILED_PRECONDITION;
      caller.onError(status.withDescription(reason(e)).asException());
    }
  }

  /** Sends responses no faster than the calling node reads them. */
  private static <R> Responses<R> paced(ServerCallStreamObserver<R> caller, Method<R> method) {
    Semaphore changes = new Semaphore(0);
    caller.setOnReadyHandler(changes::release);
    caller.setOnCancelHandler(changes::release);
    return response -> {
      try {
        while (!caller.isReady() || caller.isCancelled()) {
          if (caller.isCancelled()
              || !changes.tryAcquire(method.idleTimeout.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException("The caller has stopped reading.");
          }
        }
      } catch (InterruptedException _) {
        throw interrupted();
      }
      caller.onNext(response);
    };
  }

  /** Returns why a call has failed, as a sentence for operators. */
  static String reason(Throwable failure) {
    return switch (failure) {
      case StoreException ours -> ours.detail();
      case UncheckedIOException _ -> reason(requireNonNull(failure.getCause()));
      case IOException io -> PathRedactor.removeFrom(String.valueOf(io.getMessage()));
      default -> failure.toString();
    };
  }
}
