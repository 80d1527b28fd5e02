package io.varve.cluster.consistency;

import static java.util.Objects.requireNonNull;

import io.varve.cluster.model.Member;
import io.varve.cluster.peer.PeerMethod;
import io.varve.cluster.proto.StoreRequest;
import io.varve.model.PathRedactor;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.ServerMethodDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusException;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;

/**
 * Carries the calls with which nodes compare and copy their stores, on the cluster port.
 * Thread-safe.
 */
final class ConsistencyRpc {
  /*
  * A call is one request and a stream of responses, on a connection of its own: a large copy must
  * not delay Raft's messages. How long a call takes depends on the size of the store, so it has no
  * deadline. Instead, each side gives up when the other one has been silent for too long.

  */

  private final RaftPeerId self;
  private final Function<Member, ManagedChannel> channels;
  private final Function<RaftPeer, Member> locator;

  /** A method, with the longest silence of a call and the handler of this node. */
  record Method<R>(PeerMethod<StoreRequest, R> grpc, Duration idleTimeout, Handler<R> handler) {}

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

  ConsistencyRpc(
      RaftPeerId self,
      Function<RaftPeer, Member> locator,
      Function<Member, ManagedChannel> channels) {
    this.locator = locator;
    this.self = self;
    this.channels = channels;
  }

  /**
   * Calls {@code peer}, and returns after its last response. Throws if the node refuses the call or
   * falls silent.
   */
  <R> void call(
      RaftPeer peer, Method<R> method, StoreRequest.Builder arguments, Responses<R> responses)
      throws IOException {
    StoreRequest request = arguments.setRecipient(peer.getId().toString()).build();
    if (peer.getId().equals(self)) { // a node may be unable to reach its own address
      method.handler.serve(request, responses);
      return;
    }
    Member member = locator.apply(peer);
    Duration idleTimeout = method.idleTimeout;
    ManagedChannel channel = channels.apply(member);
    try {
      var call =
          ClientCalls.blockingV2ServerStreamingCall(
              channel, method.grpc.descriptor(), CallOptions.DEFAULT, request);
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

  /** Returns the definitions with which this node serves a method. */
  <R> List<ServerMethodDefinition<?, ?>> service(Method<R> method) {
    return method.grpc.servedBy(
        ServerCalls.asyncServerStreamingCall(
            (request, observer) -> {
              var call = new IncomingCall<>((ServerCallStreamObserver<R>) observer, method);
              Thread.ofPlatform()
                  .name("varve-store-call")
                  .daemon()
                  .start(() -> call.serve(request, self, method.handler));
            }));
  }

  /** A call from another node. The responses are sent no faster than that node reads them. */
  private static final class IncomingCall<R> implements Responses<R> {
    private final ServerCallStreamObserver<R> caller;
    private final Duration idleTimeout;
    private final Semaphore changes = new Semaphore(0);

    IncomingCall(ServerCallStreamObserver<R> caller, Method<R> method) {
      this.caller = caller;
      this.idleTimeout = method.idleTimeout;
      caller.setOnReadyHandler(changes::release);
      caller.setOnCancelHandler(changes::release);
    }

    void serve(StoreRequest request, RaftPeerId self, Handler<R> handler) {
      try {
        if (!request.getRecipient().equals(self.toString())) {
          throw new IOException(
              "Another node, or this node with a new disk, responds at the address of this"
                  + " member.");
        }
        handler.serve(request, this);
        caller.onCompleted();
      } catch (IOException | RuntimeException e) {
        Status status =
            e instanceof NeedsRepairException ? Status.DATA_LOSS : Status.FAILED_PRECONDITION;
        caller.onError(status.withDescription(reason(e)).asException());
      }
    }

    @Override
    public void accept(R response) throws IOException {
      try {
        while (!caller.isReady() || caller.isCancelled()) {
          if (caller.isCancelled()
              || !changes.tryAcquire(idleTimeout.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException("The caller has stopped reading.");
          }
        }
      } catch (InterruptedException _) {
        throw interrupted();
      }
      caller.onNext(response);
    }
  }

  /** Returns why a call has failed, as a sentence for operators. */
  static String reason(Throwable failure) {
    return switch (failure) {
      case StoreException ours -> ours.detail();
      case UncheckedIOException _, ExecutionException _ ->
          reason(requireNonNull(failure.getCause()));
      case IOException io -> PathRedactor.removeFrom(String.valueOf(io.getMessage()));
      default -> failure.toString();
    };
  }
}
