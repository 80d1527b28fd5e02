package io.varve.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.varve.cluster.TestCluster.Node;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.raft.RaftEntry;
import io.varve.cluster.replica.ReplicaTestAccess;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.testing.LogLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A leader brings a follower up to date. */
@Timeout(180)
@Tag("system")
final class FollowerCatchUpTest {
  /** What gRPC throws if a message is sent just after its connection has broken. */
  private final Exception canceled = new IllegalStateException("call was cancelled");

  private final TestCluster cluster;
  private final Node leader;
  private final Node follower;
  private final Node other;

  FollowerCatchUpTest(@TempDir Path directory) {
    cluster = TestCluster.start(directory, 3, Duration.ofSeconds(1));
    leader = cluster.leader();
    List<Node> followers = cluster.nodes().stream().filter(node -> node != leader).toList();
    follower = followers.getFirst();
    other = followers.getLast();
    leader.put("x", "old");
    followers.forEach(node -> assertThat(node.getCurrent("x")).isEqualTo("old"));
    ReplicaTestAccess.deleteSnapshot(leader.replicated()); // that of the bootstrap
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void appenderThatThrows_isReplaced_withoutASnapshot() {
    var id = follower.member().running().node().id();
    try (RaftFaults _ = RaftFaults.failAppender(id, canceled)) {
      leader.put("x", "new");
      assertThat(follower.getCurrent("x")).isEqualTo("new");
    }

    assertThat(snapshotDirectory()).doesNotExist();
  }

  @Test
  void appenderThatThrows_whileItsNodeIsAdded_isReplaced() {
    Node added = cluster.startAnother();
    try (RaftFaults _ = RaftFaults.failAppender(added.member().running().node().id(), canceled)) {
      leader.member().add(added.asMember());
    }

    leader.put("x", "new");
    assertThat(added.getCurrent("x")).isEqualTo("new");
  }

  @Test
  void snapshotInstallation_deletesTheFilesOfABrokenTransfer() throws IOException {
    Node added = cluster.startAnother();
    Path broken = added.raftDirectory().resolveSibling("group-copy.tmp").resolve("snapshot-broken");
    Path left = Files.writeString(Files.createDirectories(broken).resolve("000001.sst"), "old");

    leader.member().add(added.asMember());

    leader.put("x", "new");
    assertThat(added.getCurrent("x")).isEqualTo("new");
    assertThat(left).doesNotExist();
  }

  @Test
  void addition_thatTimesOut_blamesTheNodeAndNotTheDisk() {
    Node added = cluster.startAnother();

    try (RaftFaults _ = RaftFaults.dropEntries(added.asMember().id())) {
      leader.put("x", "new");
      var _ = ReplicaTestAccess.createSnapshot(leader.replicated());
      leader.member().remove(other.asMember().id()); // an entry after the snapshot is then needed

      assertThatExceptionOfType(StoreException.class)
          .isThrownBy(() -> leader.member().add(added.asMember()))
          .withMessageContaining("its copy of the store makes no progress")
          .satisfies(e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_UNAVAILABLE));
    }

    leader.member().add(added.asMember());
    assertThat(added.getCurrent("x")).isEqualTo("new");
  }

  @Test
  void appenderThatCannotReadTheLog_isReplaced_withASnapshot() {
    var id = follower.member().running().node().id();
    var unreadable = new RaftLogIOException("The test has corrupted the segment.");
    try (RaftFaults _ = RaftFaults.failAppender(id, unreadable)) {
      leader.put("x", "new");
      await().atMost(TestCluster.TIMEOUT).until(() -> Files.exists(snapshotDirectory()));
    }

    assertThat(follower.getCurrent("x")).isEqualTo("new");
  }

  private Path snapshotDirectory() {
    return leader.raftDirectory().resolveSibling(ReplicaTestAccess.SNAPSHOT_DIRECTORY);
  }

  @Test
  void followerThatIsFarBehind_catchesUp_whileEachCommitIsAnnounced() {
    follower.stop();
    LocalRaftServer raft = leader.member().running().node();
    for (int i = 0; i < 40; i++) {
      Stream.generate(() -> raft.submit(RaftEntry.padding(1)))
          .limit(1_000)
          .toList()
          .forEach(reply -> assertThat(reply.join().isSuccess()).isTrue());
    }
    long missed = appliedIndex(leader);
    AtomicBoolean isOver = new AtomicBoolean();
    Runnable writeAndAnnounce =
        () -> {
          while (!isOver.get()) {
            leader.put("x", "new");
            raft.announceCommit(appliedIndex(leader));
          }
        };
    var writer = CompletableFuture.runAsync(writeAndAnnounce, Thread.ofPlatform()::start);
    try {
      await().atMost(TestCluster.TIMEOUT).until(() -> appliedIndex(leader) > missed + 100);

      follower.start();

      await().atMost(TestCluster.TIMEOUT).until(() -> appliedIndex(follower) >= missed);
    } finally {
      isOver.set(true);
    }
    writer.join();
  }

  private static long appliedIndex(Node node) {
    return node.replicated().position().applied().entry().getIndex();
  }

  /** The follower that responds takes no entries, and the snapshot is for the other one. */
  @Test
  void snapshotThatWaitsForACommit_endsTheTermOfItsLeader() {
    follower.stop();
    try (RaftFaults _ = RaftFaults.dropEntries(other.member().nodeId());
        LogLines log = new LogLines(ClusterNode.class)) {
      var write =
          CompletableFuture.runAsync(() -> leader.put("x", "new"), Thread::startVirtualThread);
      await().atMost(TestCluster.TIMEOUT).until(() -> leader.replicated().oldestProposal() != null);
      var snapshot =
          CompletableFuture.runAsync(
              () -> ReplicaTestAccess.createSnapshot(leader.replicated()),
              Thread::startVirtualThread);

      log.await("a snapshot for a follower has waited");

      await().atMost(TestCluster.TIMEOUT).until(() -> write.isDone() && snapshot.isDone());
      await()
          .atMost(TestCluster.TIMEOUT)
          .ignoreExceptions()
          .until(() -> !ReplicaTestAccess.createSnapshot(leader.replicated()).isEmpty());
    }
  }
}
