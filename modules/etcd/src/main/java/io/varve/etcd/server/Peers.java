package io.varve.etcd.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.varve.etcd.api.PeerRequest;
import io.varve.etcd.api.PeerResponse;
import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.model.Credentials;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.node.LeaderCalls;
import io.varve.etcd.node.Node;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The calls of this node to the other members of its cluster. Thread-safe. */
final class Peers {
  /** The request that asks the leader to commit the state row. */
  static final String WRITE_STATE = "varvepb.Peer/WriteState";

  /** Asks a member for the URL of its gRPC port. */
  static final String CLIENT_URL = "varvepb.Peer/ClientUrl";

  private static final long QUERY_TIMEOUT_MS = 1000;

  private final Node node;

  /** The URL that each member reported last. */
  private final Map<Long, String> clientUrls = new ConcurrentHashMap<>();

  Peers(Node node) {
    this.node = node;
  }

  /**
   * Forwards a request to the leader on behalf of the same caller. Throws {@link
   * EtcdError#NO_LEADER} if the request can safely be repeated, and {@link EtcdError#TIMED_OUT} if
   * the outcome of the request is unknown.
   */
  Message forward(Call call, Method method, Message request) {
    long leader = node.leaderId();
    if (leader == 0 || leader == node.memberId()) {
      throw EtcdError.NO_LEADER.exception();
    }
    PeerRequest forwarded = encode(method, request, call.exchange().credentials());
    PeerResponse response;
    try {
      response = PeerResponse.parseFrom(LeaderCalls.ask(node, leader, forwarded.toByteArray()));
    } catch (ConnectException _) {
      throw EtcdError.NO_LEADER.exception();
    } catch (IOException _) {
      throw (isRepeatable(method) ? EtcdError.NO_LEADER : EtcdError.TIMED_OUT).exception();
    }
    if (response.getCode() != Status.Code.OK.value()) {
      throw new EtcdException(
          Status.fromCodeValue(response.getCode()).getCode(), response.getDescription());
    }
    try {
      call.heap().add(response.getMessage().size(), EtcdError.RESPONSE_TOO_LARGE);
    } catch (EtcdException _) {
      throw EtcdError.TIMED_OUT.exception(); // a refusal would deny that the leader has executed it
    }
    return fromThisNode(method.parseResponse(response.getMessage()), call);
  }

  private static boolean isRepeatable(Method method) {
    return method == Method.LEASE_KEEP_ALIVE
        || method == Method.LEASE_TIME_TO_LIVE
        || method == Method.LEASE_LEASES;
  }

  private static PeerRequest encode(Method method, Message request, Credentials credentials) {
    PeerRequest.Builder encoded =
        PeerRequest.newBuilder()
            .setMethod(method.fullName())
            .setMessage(request.toByteString())
            .setClientAddress(credentials.address());
    if (credentials.token() != null) {
      encoded.setToken(credentials.token());
    }
    Credentials.Certificate certificate = credentials.certificate();
    if (certificate != null) {
      encoded
          .setCertificateSubject(certificate.subject())
          .setCertificateExpirySeconds(certificate.expiresAt().getEpochSecond());
    }
    return encoded.build();
  }

  /** Returns the credentials that a client has presented to the node that sent {@code request}. */
  static Credentials credentialsOf(PeerRequest request) {
    Instant expiresAt = Instant.ofEpochSecond(request.getCertificateExpirySeconds());
    return new Credentials(
        request.hasToken() ? request.getToken() : null,
        request.hasCertificateSubject()
            ? new Credentials.Certificate(request.getCertificateSubject(), expiresAt)
            : null,
        request.getClientAddress());
  }

  /** Changes the header of a forwarded response to name this node, which the client has called. */
  private static Message fromThisNode(Message response, Call call) {
    var field = response.getDescriptorForType().findFieldByName("header");
    long revision = ((ResponseHeader) response.getField(field)).getRevision();
    return response.toBuilder().setField(field, call.header(revision)).build();
  }

  /** Asks the leader to commit the state row, and returns whether the leader has committed it. */
  boolean requestState() {
    long leader = node.leaderId();
    return leader != 0 && query(leader, WRITE_STATE).join().isPresent();
  }

  /**
   * Asks the other members for their URLs. A member that does not respond keeps its last known URL.
   */
  Map<Long, String> clientUrls() {
    node.peers().stream()
        .map(Node.Peer::id)
        .filter(id -> id != node.memberId())
        .map(id -> query(id, CLIENT_URL).thenAccept(url -> url.ifPresent(it -> remember(id, it))))
        .toList()
        .forEach(CompletableFuture::join);
    return Map.copyOf(clientUrls);
  }

  private void remember(long id, ByteString url) {
    clientUrls.put(id, url.toStringUtf8());
  }

  private CompletableFuture<Optional<ByteString>> query(long id, String method) {
    return node.send(id, PeerRequest.newBuilder().setMethod(method).build().toByteArray())
        .orTimeout(QUERY_TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .handle((bytes, error) -> error == null ? messageOf(bytes) : Optional.empty());
  }

  private static Optional<ByteString> messageOf(byte[] response) {
    try {
      return Optional.of(PeerResponse.parseFrom(response))
          .filter(parsed -> parsed.getCode() == Status.Code.OK.value())
          .map(PeerResponse::getMessage);
    } catch (InvalidProtocolBufferException _) {
      return Optional.empty();
    }
  }
}
