package io.varve.cluster;

import io.varve.cluster.model.ClusterStatus;
import io.varve.cluster.model.Member;
import io.varve.cluster.peer.PeerTestAccess;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.platform.commons.util.ExceptionUtils;

/**
 * Holds back messages of Raft between the nodes of this process, until it is closed. It uses the
 * injection points of Ratis, so only one may be open at a time.
 */
final class RaftFaults implements AutoCloseable {
  private static final String APPEND = "RaftServerImpl.appendEntries";
  private static final String SNAPSHOT = "RaftServerImpl.installSnapshot";
  private static final String VOTE = "RaftServerImpl.requestVote";

  private final CompletableFuture<Boolean> mended = new CompletableFuture<>();

  private RaftFaults() {}

  /** Stops all messages of Raft to and from a node. Its other calls get through. */
  static RaftFaults isolate(String nodeId) {
    RaftFaults faults = new RaftFaults();
    faults.dropAppends(nodeId, _ -> true);
    CodeInjectionForTesting.put(
        VOTE,
        (receiver, sender, _) ->
            isOfNode(nodeId, receiver.toString(), sender.toString()) && faults.mended.join());
    return faults;
  }

  /** Drops the entries to and from a node. Heartbeats and votes get through. */
  static RaftFaults dropEntries(String nodeId) {
    RaftFaults faults = new RaftFaults();
    faults.dropAppends(nodeId, request -> request.getEntriesCount() > 0);
    return faults;
  }

  /** Holds back the entries that arrive at {@code follower}, as a slow disk does. */
  static RaftFaults holdEntries(RaftPeerId follower) {
    RaftFaults faults = new RaftFaults();
    CodeInjectionForTesting.put(
        APPEND,
        (local, _, args) ->
            follower.equals(local)
                && ((AppendEntriesRequestProto) args[1]).getEntriesCount() > 0
                && faults.mended.join());
    return faults;
  }

  /**
   * Breaks the connection on which the next entry arrives at {@code follower}, by {@code
   * disconnect}. The follower stores the entry, and its acknowledgment is lost.
   */
  static RaftFaults loseAcknowledgment(RaftPeerId follower, Runnable disconnect) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    CodeInjectionForTesting.put(
        APPEND,
        (local, _, args) -> {
          if (!follower.equals(local)
              || ((AppendEntriesRequestProto) args[1]).getEntriesCount() == 0
              || !isFirst.getAndSet(false)) {
            return false;
          }
          CompletableFuture<Boolean> isBroken = new CompletableFuture<>();
          Context.current().addListener(_ -> isBroken.complete(true), Runnable::run);
          disconnect.run();
          return isBroken.join();
        });
    return new RaftFaults();
  }

  /** Breaks the first snapshot that each node gets, at its last chunk. */
  static RaftFaults breakFirstSnapshots(Set<String> brokenAt) {
    CodeInjectionForTesting.put(
        SNAPSHOT,
        (local, _, args) -> {
          if (((InstallSnapshotRequestProto) args[0]).getSnapshotChunk().getDone()
              && brokenAt.add(Member.idOf(local.toString()))) {
            throw new IllegalStateException("The test breaks this snapshot.");
          }
          return false;
        });
    return new RaftFaults();
  }

  /** Lets a new node catch up, but drops all entries from the one that makes it a member. */
  static RaftFaults dropMembership(String nodeId) {
    RaftFaults faults = new RaftFaults();
    faults.dropAppends(
        nodeId,
        request ->
            request.getEntriesList().stream()
                .flatMap(entry -> entry.getConfigurationEntry().getPeersList().stream())
                .anyMatch(member -> Member.idOf(member.getId().toStringUtf8()).equals(nodeId)));
    return faults;
  }

  /** Makes followers refuse the entry that ends a change of the members. */
  static RaftFaults refuseEndOfMemberChange(Runnable onRefusal) {
    CodeInjectionForTesting.put(
        APPEND,
        (_, _, args) -> {
          for (LogEntryProto entry : ((AppendEntriesRequestProto) args[1]).getEntriesList()) {
            RaftConfigurationProto members = entry.getConfigurationEntry();
            if (members.getPeersCount() > 1 && members.getOldPeersCount() == 0) {
              onRefusal.run();
              throw new IllegalStateException("The test refuses this entry.");
            }
          }
          return false;
        });
    return new RaftFaults();
  }

  /** Makes the leader's log appender for {@code follower} throw once. */
  static RaftFaults failAppender(RaftPeerId follower, Exception failure) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    CodeInjectionForTesting.put(
        GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST,
        (_, _, args) -> {
          if (args[0] instanceof AppendEntriesRequestProto request
              && request.getServerRequest().getReplyId().equals(follower.toByteString())
              && isFirst.getAndSet(false)) {
            ExceptionUtils.throwAsUncheckedException(failure);
          }
          return false;
        });
    return new RaftFaults();
  }

  private void dropAppends(String nodeId, Predicate<AppendEntriesRequestProto> isAffected) {
    CodeInjectionForTesting.put(
        APPEND,
        (_, _, args) -> {
          AppendEntriesRequestProto request = (AppendEntriesRequestProto) args[1];
          String receiver = request.getServerRequest().getReplyId().toStringUtf8();
          String sender = request.getServerRequest().getRequestorId().toStringUtf8();
          if (isOfNode(nodeId, receiver, sender) && isAffected.test(request)) {
            throw new IllegalStateException("The test drops this request.");
          }
          return false;
        });
  }

  private static boolean isOfNode(String nodeId, String receiver, String sender) {
    return Member.idOf(receiver).equals(nodeId) || Member.idOf(sender).equals(nodeId);
  }

  /** Makes a follower start an election now, long before its leader notices anything. */
  static void campaign(ClusterNode follower) {
    ClusterStatus status = follower.status();
    InetSocketAddress address =
        status.members().stream()
            .map(ClusterStatus.MemberStatus::member)
            .filter(member -> member.id().equals(status.nodeId()))
            .findFirst()
            .orElseThrow()
            .address();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(address.getHostString(), address.getPort())
            .usePlaintext()
            .build();
    try {

      // If the call is lost or refused, the election comes by its timeout.
      PeerTestAccess.campaign(channel, follower.running().node().id(), status.term());
    } finally {
      channel.shutdownNow();
    }
  }

  @Override
  public void close() {
    CodeInjectionForTesting.remove(APPEND);
    CodeInjectionForTesting.remove(VOTE);
    CodeInjectionForTesting.remove(SNAPSHOT);
    CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
    mended.complete(true);
  }
}
