package io.varve.web.forward;

import io.varve.cluster.ClusterNode;
import io.varve.cluster.model.LeaderWait;
import io.varve.cluster.model.Member;
import io.varve.cluster.peer.ForwardedCall;
import io.varve.cluster.proto.ForwardRequest;
import io.varve.cluster.proto.ForwardResponse;
import io.varve.cluster.proto.ForwardResponse.Part;
import io.varve.cluster.proto.HttpHeader;
import io.varve.model.TransactionErrors;
import io.varve.web.http.ForwardingHeaders;
import io.varve.web.request.ApiCall;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * One attempt to forward a data call over the stream that all such calls share, also those of the
 * etcd API.
 *
 * @param isLeader whether the called node may still be the leader; if not, the wait for its
 *     response ends
 */
record SharedForwarding(ClusterNode node, ForwardedRequest request, BooleanSupplier isLeader) {
  private static final String NOT_SENT = "no connection to its cluster port";

  /**
   * Sends the call, and relays the response. Returns false if the call can safely be sent again.
   */
  boolean sendTo(Member leader) throws IOException, InterruptedException {
    request.setObstacle(null);
    try (ForwardedCall call =
        node.forward(
            leader.id(), ForwardRequest.newBuilder().setHttp(request.toCall(node.nodeId())))) {
      ForwardResponse first = awaitFirst(call);
      if (first == null
          || first.getHeadersList().stream()
              .anyMatch(each -> each.getName().equals(ForwardingHeaders.NOT_LEADING))) {
        return false;
      }
      OutputStream client = copyHead(first, request.call());
      try {
        copyBody(call, first, client);
      } catch (IOException e) {
        throw RequestForwarder.abort(client, e);
      }
      return true;
    } catch (ConnectException _) {
      request.setObstacle(NOT_SENT);
      return false;
    }
  }

  /** Returns null if there is no response, and the call has had no effect. */
  private @Nullable ForwardResponse awaitFirst(ForwardedCall call) throws InterruptedException {
    try {
      return LeaderWait.forResponse(
          call.part(),
          RequestForwarder.POLL_INTERVAL_MS,
          () -> isLeader.getAsBoolean() && !request.isOverdue());
    } catch (IOException e) {
      if (e instanceof ConnectException || call.withdraw()) {
        request.setObstacle(NOT_SENT);
      } else if (!request.call().isRead()) {
        throw TransactionErrors.unknownOutcome(e);
      }
      return null;
    }
  }

  private static OutputStream copyHead(ForwardResponse first, ApiCall response) throws IOException {
    response.setStatus(first.getStatus());
    Set<String> names = new HashSet<>();
    for (HttpHeader header : first.getHeadersList()) {
      // This node has already named the headers that its own filters depend on.
      if (names.add(header.getName()) && !header.getName().equals(HttpHeaders.VARY)) {
        response.setHeader(header.getName(), header.getValue());
      } else {
        response.addHeader(header.getName(), header.getValue());
      }
    }
    return response.respond(null, first.getPart() == Part.LAST ? first.getBody().size() : -1);
  }

  private void copyBody(ForwardedCall call, ForwardResponse first, OutputStream client)
      throws IOException, InterruptedException {
    ForwardResponse part = first;
    while (part.getPart() == Part.MORE) {
      call.requestNext();
      part.getBody().writeTo(client);
      client.flush();
      long deadlineNanos = System.nanoTime() + RequestForwarder.TIMEOUT.toNanos();
      part =
          LeaderWait.forResponse(
              call.part(),
              RequestForwarder.POLL_INTERVAL_MS,
              () -> isLeader.getAsBoolean() && System.nanoTime() - deadlineNanos < 0);
    }
    part.getBody().writeTo(client);
  }
}
