package io.varve.etcd.node;

import com.google.protobuf.ByteString;
import io.varve.cluster.ClusterNode;
import io.varve.cluster.model.ClusterStatus;
import io.varve.cluster.model.Member;
import io.varve.cluster.peer.ForwardedCall;
import io.varve.cluster.proto.ForwardRequest;
import io.varve.cluster.proto.ForwardResponse;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** A node of a cluster. Its ids are derived from the names of the cluster and of the node. */
public final class ClusterMember implements Node {
  private static final int ELECTION_TIMEOUTS_WITHOUT_LEADER = 3;

  /** The timeout of a forwarded call, which is longer than a commit may take. */
  private static final long TIMEOUT_SECONDS = 60;

  private final ClusterNode node;
  private final String clusterName;
  private final long clusterId;
  private final long memberId;
  private final long graceNanos;

  /** Caches the ids of known members by name, because hashing a name is slow. */
  private final Map<String, Long> ids = new ConcurrentHashMap<>();

  private volatile long term = 1;
  private volatile List<Peer> peers = List.of();
  private volatile long readyNanos = System.nanoTime();
  private volatile boolean isWithoutLeader;

  public ClusterMember(ClusterNode node, String clusterName, Duration electionTimeout) {
    this.node = node;
    this.clusterName = clusterName;
    this.clusterId = Ids.of(clusterName);
    this.memberId = Ids.of(clusterName + "/" + node.nodeId());
    this.graceNanos = electionTimeout.toNanos() * ELECTION_TIMEOUTS_WITHOUT_LEADER;
  }

  @Override
  public long clusterId() {
    return clusterId;
  }

  @Override
  public long memberId() {
    return memberId;
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public long leaderId() {
    Member leader = node.leader();
    return leader == null ? 0 : idOf(leader);
  }

  private long idOf(Member member) {
    return ids.computeIfAbsent(member.id(), name -> Ids.of(clusterName + "/" + name));
  }

  @Override
  public List<Peer> peers() {
    return peers;
  }

  @Override
  public boolean isLeader() {
    return node.isLeader();
  }

  @Override
  public boolean isWithoutLeader() {
    return isWithoutLeader;
  }

  @Override
  public boolean servesLocalReads() {
    return node.servesLocalReads();
  }

  @Override
  public boolean awaitCurrent() {
    try {
      return node.awaitCurrent();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public CompletableFuture<byte[]> send(long id, byte[] request) {
    for (Peer peer : peers) {
      if (peer.id() == id) {
        return forward(peer.name(), request);
      }
    }
    return CompletableFuture.failedFuture(
        new ConnectException("This node does not know that member of the cluster."));
  }

  private CompletableFuture<byte[]> forward(String nodeId, byte[] request) {
    try {
      ForwardedCall call =
          node.forward(nodeId, ForwardRequest.newBuilder().setEtcd(ByteString.copyFrom(request)));
      CompletableFuture<byte[]> response =
          call.part()
              .thenApply(part -> part.getBody().toByteArray())
              .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      var _ = response.whenComplete((_, _) -> call.close());
      return response;
    } catch (ConnectException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void serve(UnaryOperator<byte[]> handler) {
    node.forwarding()
        .serve(
            ForwardRequest.KindCase.ETCD,
            (request, response) ->
                response.send(
                    ForwardResponse.newBuilder()
                        .setBody(
                            ByteString.copyFrom(handler.apply(request.getEtcd().toByteArray())))));
  }

  @Override
  public void refresh() {
    ClusterStatus status = node.status();
    term = Math.max(1, status.term());
    peers = status.members().stream().map(member -> peerOf(member.member())).toList();
    if (node.isReady()) {
      readyNanos = System.nanoTime();
    }
    isWithoutLeader = System.nanoTime() - readyNanos > graceNanos;
  }

  private Peer peerOf(Member member) {
    String address = member.address().getHostString() + ":" + member.address().getPort();
    return new Peer(idOf(member), member.id(), address, member.http());
  }
}
