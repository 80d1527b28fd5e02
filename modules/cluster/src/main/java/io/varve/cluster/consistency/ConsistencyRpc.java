package io.varve.cluster.consistency;

import static java.util.Objects.requireNonNull;

import io.varve.cluster.model.Member;
import io.varve.model.PathRedactor;
import io.varve.model.StoreException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusException;
import org.apache.ratis.thirdparty.io.grpc.protobuf.ProtoUtils;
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
   *
   *   request: | Raft id of the called node, ASCII | 00 | argument |
   *
   * The id keeps a process that has taken over a member's address from responding for that member.
   */
  private static final String SERVICE = "io.varve.Store";

  private final RaftPeerId self;
  private final Function<Member, ManagedChannel> channels;
  private final Function<RaftPeer, Member> locator;

  /** The methods of the service. Their names and messages must stay the same across versions. */
  enum Method {
    REVISION("Revision", Duration.ofSeconds(3)),
    DIGEST("Digest", Duration.ofMinutes(1)),
    VERDICT("Verdict", Duration.ofSeconds(10)),
    COPY("Copy", Duration.ofMinutes(2));

    private final String wireName;
    private final Duration idleTimeout;

    Method(String wireName, Duration idleTimeout) {
      this.wireName = wireName;
      this.idleTimeout = idleTimeout;
    }

    private MethodDescriptor<BytesValue, BytesValue> descriptor() {
      return MethodDescriptor.<BytesValue, BytesValue>newBuilder()
          .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
          .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, wireName))
          .setRequestMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
          .setResponseMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
          .build();
    }
  }

  /** Takes the responses of a call, one after the other. */
  interface Responses {
    void accept(ByteString response) throws IOException;
  }

  /** Serves a method, on a thread of its own. */
  interface Handler {
    void serve(ByteString argument, Responses responses) throws IOException;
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

  boolean isSelf(RaftPeer peer) {
    return peer.getId().equals(self);
  }

  /**
   * Calls {@code peer}, and returns after its last response. Throws if the node refuses the call,
   * does not know the method, or falls silent.
   */
  void call(RaftPeer peer, Method method, ByteString argument, Responses responses)
      throws IOException {
    Member member = locator.apply(peer);
    ManagedChannel channel = channels.apply(member);
    try {
      BytesValue request = BytesValue.of(addressee(peer.getId()).concat(argument));
      var call =
          ClientCalls.blockingV2ServerStreamingCall(
              channel, method.descriptor(), CallOptions.DEFAULT, request);
      long idleMs = method.idleTimeout.toMillis();
      for (BytesValue response = call.read(idleMs, TimeUnit.MILLISECONDS);
          response != null;
          response = call.read(idleMs, TimeUnit.MILLISECONDS)) {
        responses.accept(response.getValue());
      }
    } catch (StatusException e) {
      throw e.getStatus().getCode() == Status.Code.DATA_LOSS
          ? new NeedsRepairException(String.valueOf(e.getStatus().getDescription()), e)
          : new IOException(describe(member, e.getStatus()), e);
    } catch (TimeoutException e) {
      throw new IOException(
          "Node %s has sent nothing for %s s."
              .formatted(member.describe(), method.idleTimeout.toSeconds()),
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

  private static ByteString addressee(RaftPeerId id) {
    return ByteString.copyFromUtf8(id + "\0");
  }

  private static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("The call was interrupted.");
  }

  /** Returns the service with which this node responds to the other nodes. */
  ServerServiceDefinition service(Map<Method, Handler> handlers) {
    ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(SERVICE);
    handlers.forEach(
        (method, handler) ->
            service.addMethod(
                method.descriptor(),
                ServerCalls.asyncServerStreamingCall(
                    (request, observer) -> {
                      var call =
                          new IncomingCall((ServerCallStreamObserver<BytesValue>) observer, method);
                      Thread.ofPlatform()
                          .name("varve-store-call")
                          .daemon()
                          .start(() -> call.serve(request.getValue(), addressee(self), handler));
                    })));
    return service.build();
  }

  /** A call from another node. The responses are sent no faster than that node reads them. */
  private static final class IncomingCall implements Responses {
    private final ServerCallStreamObserver<BytesValue> caller;
    private final Duration idleTimeout;
    private final Semaphore changes = new Semaphore(0);

    IncomingCall(ServerCallStreamObserver<BytesValue> caller, Method method) {
      this.caller = caller;
      this.idleTimeout = method.idleTimeout;
      caller.setOnReadyHandler(changes::release);
      caller.setOnCancelHandler(changes::release);
    }

    void serve(ByteString request, ByteString addressee, Handler handler) {
      try {
        if (!request.startsWith(addressee)) {
          throw new IOException(
              "Another node, or this node with a new disk, responds at the address of this"
                  + " member.");
        }
        handler.serve(request.substring(addressee.size()), this);
        caller.onCompleted();
      } catch (IOException | RuntimeException e) {
        Status status =
            e instanceof NeedsRepairException ? Status.DATA_LOSS : Status.FAILED_PRECONDITION;
        caller.onError(status.withDescription(reason(e)).asException());
      }
    }

    @Override
    public void accept(ByteString response) throws IOException {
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
      caller.onNext(BytesValue.of(response));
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
