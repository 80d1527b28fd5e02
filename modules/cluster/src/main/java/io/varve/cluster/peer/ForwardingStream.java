package io.varve.cluster.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.cluster.proto.Empty;
import io.varve.cluster.proto.ForwardRequest;
import io.varve.cluster.proto.ForwardResponse;
import io.varve.cluster.proto.ForwardResponse.Part;
import java.io.IOException;
import java.net.ConnectException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * One gRPC stream, on a connection of its own, that all calls forwarded to a node share. Calls that
 * are ready together share a packet. Thread-safe.
 */
final class ForwardingStream extends ClientCall.Listener<ForwardResponse> {
  private final Runnable disconnect;
  private final ClientCall<ForwardRequest, ForwardResponse> grpc;

  @GuardedBy("this")
  private final Map<Long, ForwardedCall> calls = new HashMap<>();

  /** The calls that wait for the connection. Their outcome is still certain. */
  @GuardedBy("this")
  private final Map<Long, ForwardRequest> unsent = new LinkedHashMap<>();

  @GuardedBy("this")
  private long nextId;

  @GuardedBy("this")
  private long answeredId = -1;

  @GuardedBy("this")
  private boolean isConnected;

  private volatile boolean isRetired;

  /**
   * Opens a stream.
   *
   * @param disconnect runs once the stream is retired and its calls have ended
   */
  ForwardingStream(Channel channel, Runnable disconnect) {
    this.disconnect = disconnect;
    this.grpc =
        channel.newCall(
            PeerMethod.FORWARD, CallOptions.DEFAULT.withMaxInboundMessageSize(Integer.MAX_VALUE));
    grpc.start(this, new Metadata());
    grpc.request(1);
  }

  boolean isRetired() {
    return isRetired;
  }

  /** Takes no more calls. Calls in flight continue. */
  synchronized void retire() {
    isRetired = true;
    disconnectIfDone();
  }

  @GuardedBy("this")
  private void disconnectIfDone() {
    if (isRetired && calls.isEmpty()) {
      grpc.cancel("The stream is retired.", null);
      disconnect.run();
    }
  }

  synchronized ForwardedCall start(ForwardRequest.Builder request) {
    long id = nextId++;
    var call = new ForwardedCall(this, id);
    if (isRetired) {
      call.part().completeExceptionally(notSent());
      return call;
    }
    calls.put(id, call);
    unsent.put(id, request.setId(id).build());
    sendIfConnected();
    return call;
  }

  @GuardedBy("this")
  private void sendIfConnected() {
    if (isConnected && !unsent.isEmpty()) {
      List<ForwardRequest> requests = List.copyOf(unsent.values());
      unsent.clear();
      requests.forEach(grpc::sendMessage);
    }
  }

  static ConnectException notSent() {
    return new ConnectException("The member is not reachable.");
  }

  synchronized void requestNext(long id, ForwardedCall call) {
    if (calls.containsKey(id)) {
      grpc.sendMessage(
          ForwardRequest.newBuilder().setId(id).setNext(Empty.getDefaultInstance()).build());
    } else {
      call.part().completeExceptionally(aborted());
    }
  }

  private static IOException aborted() {
    return new IOException("The forwarded response is incomplete.");
  }

  synchronized boolean withdraw(long id) {
    return unsent.remove(id) != null;
  }

  /**
   * Forgets a call. If neither it nor a later call got a response, the connection may be broken
   * although probes succeed.
   */
  synchronized void abandon(long id) {
    if (calls.remove(id) != null) {
      unsent.remove(id);
      if (isConnected) {
        grpc.sendMessage(
            ForwardRequest.newBuilder().setId(id).setCancel(Empty.getDefaultInstance()).build());
      }
      isRetired = isRetired || answeredId < id;
      disconnectIfDone();
    }
  }

  @Override
  public void onMessage(ForwardResponse response) {
    grpc.request(1);
    receive(response);
  }

  private synchronized void receive(ForwardResponse response) {
    answeredId = Math.max(answeredId, response.getId());
    ForwardedCall call =
        response.getPart() == Part.MORE
            ? calls.get(response.getId())
            : calls.remove(response.getId());
    if (call != null) {
      switch (response.getPart()) {
        case LAST, MORE -> call.part().complete(response);
        case REFUSED -> call.part().completeExceptionally(notSent());
        case ABORTED, UNRECOGNIZED -> call.part().completeExceptionally(aborted());
      }
    }
    disconnectIfDone();
  }

  @Override
  public synchronized void onClose(Status status, Metadata trailers) {
    isRetired = true;
    Map<Long, ForwardedCall> failed = Map.copyOf(calls);
    calls.clear();
    failed.forEach(
        (id, call) ->
            call.part()
                .completeExceptionally(
                    withdraw(id) || status.getCode() == Status.Code.UNIMPLEMENTED
                        ? notSent()
                        : new IOException(status.asException())));
    disconnect.run();
  }

  @Override
  public synchronized void onReady() {
    isConnected = true;
    sendIfConnected();
  }
}
