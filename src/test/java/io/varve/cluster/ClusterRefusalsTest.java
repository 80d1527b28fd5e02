package io.varve.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.cluster.TestCluster.Node;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.model.api.StoreException;
import io.varve.offline.CheckCommand;
import io.varve.testing.LogLines;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a misconfigured or damaged node is refused with a reason and does not harm the
 * cluster.
 */
@Tag("system")
final class ClusterRefusalsTest {
  private final LogLines log = new LogLines(ClusterNode.class);

  @TempDir Path temp;

  @AfterEach
  void closeLog() {
    log.close();
  }

  @Test
  void erasure_raftServerIsClosed_staysPendingWithoutAnError() {
    try (TestCluster cluster = TestCluster.start(temp, 1)) {
      Node only = cluster.leader();
      var eraser = only.member().eraser();
      only.stop();

      assertThat(eraser.purge(0)).isFalse();
    }
  }

  @Test
  void idThatIsTaken_isRefusedAtTheStart() {
    try (TestCluster cluster = TestCluster.start(temp, 3)) {
      Node taken = cluster.duplicateOf(cluster.nodes().getLast());
      assertThatThrownBy(taken::start)
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("Another process already runs as node n3 at localhost:")
          .hasMessageContaining("varve.cluster.node-id");
      assertThat(cluster.leader().member().status().members()).hasSize(3);
    }
  }

  @Test
  void duplicateNodeId_makesTheUnreachableProcessLeave() {
    try (TestCluster cluster = TestCluster.start(temp, 3)) {
      Node real = cluster.nodes().getLast();
      real.stop();
      Node other = cluster.duplicateOf(real);
      other.start();
      real.start();
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> other.member().state() == MemberState.DUPLICATE);
      assertThat(log.count("This process stays out of the cluster until it is restarted"))
          .isEqualTo(1);
      real.awaitMembers(3);
      assertThat(real.member().state().isOutOfService()).isFalse();
    }
  }

  @Test
  void nodeThatHasLostItsStoreAndKeptItsLog_doesNotStart() throws IOException {
    try (TestCluster cluster = TestCluster.start(temp, 3)) {
      Node lost = cluster.nodes().getLast();
      lost.stop();
      lost.wipeStore();
      assertThatThrownBy(lost::start)
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("The store of this node is gone")
          .hasMessageContaining("add the node to the cluster again");
    }
  }

  @Test
  void corruptRaftLog_isFoundByACheck_isRefused_andItsRemedyWorks() throws IOException {
    try (TestCluster cluster = TestCluster.start(temp, 3)) {
      Node damaged = cluster.nodes().getLast();
      cluster.leader().put("x", "before");
      assertThat(damaged.getCurrent("x")).isEqualTo("before");
      damaged.stop();
      damaged.tearLog();
      assertThat(check(damaged)).as("a torn write is no damage").contains("No damage was found.");

      String segment = damaged.corruptLog();
      String remedy = "Remove the node from the cluster, and add it again with an empty disk.";
      assertThat(check(damaged)).contains("Damaged: raft/", segment, remedy);
      assertThatThrownBy(damaged::start).hasMessageContainingAll(segment, remedy);
      damaged.sessions().close();

      cluster.leader().member().remove(damaged.asMember().id());
      damaged.wipe();
      damaged.start();
      cluster.leader().member().add(damaged.asMember());
      damaged.awaitMembers(3);
      assertThat(damaged.getCurrent("x")).isEqualTo("before");
      cluster.leader().put("x", "after");
      assertThat(damaged.getCurrent("x")).isEqualTo("after");
    }
  }

  /** Returns what {@code varve check} prints for a stopped node. */
  private String check(Node node) {
    Path home = temp.resolve(node.asMember().id());
    var out = new ByteArrayOutputStream();
    var _ =
        new CheckCommand()
            .run(
                home,
                home.resolve("log"),
                home.resolve("checkpoints"),
                new PrintStream(out, true, StandardCharsets.UTF_8));
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void listsOfMembersThatDisagree_bootstrapNoCluster() {
    try (TestCluster cluster = TestCluster.startInDisagreement(temp)) {
      log.await("lists the members [n1, n2], and this node lists [n2, n1]");
      log.await("lists the members [n2, n1], and this node lists [n1, n2]");
      for (Node node : cluster.nodes()) {
        assertThat(node.member().status().members()).isEmpty();
      }
    }
  }

  @Test
  void wrongClock_doesNotJoin_andDoesNotLead() {
    try (TestCluster cluster = TestCluster.start(temp, 3)) {
      Node leader = cluster.leader();
      Node added = cluster.startAnother();
      added.setClockAhead(Duration.ofHours(-1));
      assertThatThrownBy(() -> leader.member().add(added.asMember()))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("has a clock that is 3")
          .hasMessageContaining("behind the clock of this node");
      leader.setClockAhead(Duration.ofHours(1));
      await().atMost(TestCluster.TIMEOUT).until(() -> !leader.member().isLeader());
      assertThat(cluster.leader()).isNotSameAs(leader);
      assertThat(log.count("The clock of this node is more than 10 s away")).isEqualTo(1);
    }
  }

  /** The leader of a cluster that this node has left still sends to its address. */
  @Test
  void requestForAnEarlierDiskOfThisNode_isRefused() {
    try (TestCluster cluster = TestCluster.start(temp, 1)) {
      Node node = cluster.leader();
      long term = node.member().status().term();
      UUID raftGroup = UUID.nameUUIDFromBytes("test".getBytes(StandardCharsets.UTF_8));
      RaftRpcRequestProto header =
          RaftRpcRequestProto.newBuilder()
              .setRequestorId(RaftPeerId.valueOf(Member.memberId("n2", "other")).toByteString())
              .setReplyId(RaftPeerId.valueOf(Member.memberId("n1", "earlier")).toByteString())
              .setRaftGroupId(
                  RaftGroupIdProto.newBuilder()
                      .setId(RaftGroupId.valueOf(raftGroup).toByteString()))
              .build();
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("localhost", node.settings().port())
              .usePlaintext()
              .build();
      try {
        var raft = RaftServerProtocolServiceGrpc.newStub(channel);
        var entries = new FirstResponse<AppendEntriesReplyProto>();
        raft.appendEntries(entries)
            .onNext(
                AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(header)
                    .setLeaderTerm(term + 100)
                    .build());
        var snapshot = new FirstResponse<InstallSnapshotReplyProto>();
        raft.installSnapshot(snapshot)
            .onNext(
                InstallSnapshotRequestProto.newBuilder()
                    .setServerRequest(header)
                    .setLeaderTerm(term + 100)
                    .build());
        var vote = new FirstResponse<RequestVoteReplyProto>();
        raft.requestVote(
            RequestVoteRequestProto.newBuilder()
                .setServerRequest(header)
                .setCandidateTerm(term + 100)
                .build(),
            vote);

        assertThat(List.of(entries.text.join(), snapshot.text.join(), vote.text.join()))
            .allMatch(text -> text.contains("The request is for node n1~earlier, but node n1~"));
      } finally {
        channel.shutdownNow();
      }
      assertThat(node.member().status().term()).isEqualTo(term);
      node.put("key", "still served");
    }
  }

  private static final class FirstResponse<T> implements StreamObserver<T> {
    final CompletableFuture<String> text = new CompletableFuture<>();

    @Override
    public void onNext(T response) {
      text.complete(String.valueOf(response));
    }

    @Override
    public void onError(Throwable failure) {
      text.complete(failure.toString());
    }

    @Override
    public void onCompleted() {
      text.complete("no response");
    }
  }

  @Test
  void oldDiskOfANodeThatWasReplaced_staysOut() {
    try (TestCluster cluster = TestCluster.start(temp, 3)) {
      Node old = cluster.nodes().getLast();
      old.stop();
      Node next = cluster.replacementOf(old);
      next.start();
      cluster.leader().member().add(next.asMember());
      next.awaitMembers(3);
      old.start();
      log.await("Node n3 is no longer a member of its cluster");
      assertThat(old.member().isLeader()).isFalse();
      assertThat(cluster.leader().member().status().members())
          .extracting(each -> each.member().address())
          .contains(next.asMember().address())
          .doesNotContain(old.asMember().address());
    }
  }
}
