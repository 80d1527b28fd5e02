package io.varve.cluster;

import static io.varve.cluster.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.cluster.TestCluster.Node;
import io.varve.cluster.consistency.DigestComparison;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.NodeProfile;
import io.varve.cluster.peer.PeerStream;
import io.varve.cluster.proto.PeerCall;
import io.varve.cluster.replica.RaftLogTrimmer;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.model.api.StoreException;
import io.varve.testing.FreePorts;
import io.varve.testing.LogLines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that moves, gets large entries, has unequal settings, or loses its leader. */
@Tag("system")
@Timeout(180)
final class ClusterOperationTest {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  @TempDir private Path directory;

  @Test
  void allNodes_moveAtOnce_andThenSwapTheirAddresses() {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      cluster.leader().put("x", "kept");
      List<Integer> moved = FreePorts.find(3);

      for (List<Integer> ports : List.of(moved, moved.reversed(), moved.reversed())) {
        cluster.moveTo(ports);

        for (Node node : cluster.nodes()) {
          await()
              .atMost(TIMEOUT)
              .untilAsserted(
                  () ->
                      assertThat(node.member().status().members())
                          .extracting(each -> each.member().address().getPort())
                          .containsExactlyInAnyOrderElementsOf(ports));
          await()
              .atMost(TIMEOUT)
              .ignoreException(StoreException.class)
              .until(() -> node.getCurrent("x").equals("kept"));
        }
      }
      DigestComparison comparison = cluster.leader().member().compareStores();
      assertThat(comparison.nodes())
          .extracting(comparison::verdict)
          .containsOnly(DigestComparison.Verdict.AGREES);
    }
  }

  @Test
  void statedHttpAddress_reachesAllNodes_outsideTheRaftLog_andOutlastsRestarts() {
    try (TestCluster cluster = TestCluster.start(directory, 2, ELECTION_TIMEOUT)) {
      Node added = cluster.startAnother();
      cluster.leader().member().add(new Member("n3", added.asMember().address(), "proxy:80", true));
      assertThat(added.member().running().node().members())
          .allSatisfy(peer -> assertThat(peer.getDataStreamAddress()).isNullOrEmpty());

      cluster.nodes().forEach(Node::stop);
      List<Node> others = cluster.nodes().subList(0, 2);
      others.forEach(Node::start);

      for (Node node : others) {
        await()
            .atMost(TIMEOUT)
            .untilAsserted(
                () ->
                    assertThat(node.member().status().members())
                        .extracting(each -> each.member().http())
                        .containsExactlyInAnyOrder("localhost:1", "localhost:1", "proxy:80"));
      }
    }
  }

  @Test
  void raftLog_isBoundedInBytes_alsoWhileAMemberIsDown() {
    try (TestCluster cluster = TestCluster.start(directory, 3, Duration.ofSeconds(3))) {
      Node leader = cluster.leader();
      Node down = followers(cluster).getFirst();
      down.stop();

      for (int round = 0; round < 2; round++) {
        IntStream.range(0, 60).forEach(_ -> leader.put("large", "v".repeat(2 << 20)));
        for (Node node : cluster.nodes()) {
          await()
              .atMost(TIMEOUT)
              .ignoreException(UncheckedIOException.class)
              .until(() -> raftLogBytes(node) <= RaftLogTrimmer.MAX_BYTES);
        }
      }

      leader.put("x", "last");
      down.start();
      assertThat(down.getCurrent("x")).isEqualTo("last");
    }
  }

  private static long raftLogBytes(Node node) throws IOException {
    try (Stream<Path> files = Files.walk(node.raftDirectory())) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("log_"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }

  @Test
  void retention_isAgreed_onlyIfAllMembersReportTheSame() {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      ReplicatedStore store = cluster.leader().replicated();
      var shorter = new NodeProfile(Map.of(NodeProfile.RETENTION, "short"), Set.of());

      cluster.leader().report(shorter);
      assertThat(store.membersAgreeOnRetention()).isFalse();
      cluster.nodes().forEach(node -> node.report(shorter));
      await().atMost(TIMEOUT).until(store::membersAgreeOnRetention);
      followers(cluster).getFirst().stop();
      await().atMost(TIMEOUT).until(() -> !store.membersAgreeOnRetention());
    }
  }

  @Test
  void leader_isReplacedInOneElection_onlyAfterItsPortCloses() {
    try (TestCluster cluster = TestCluster.start(directory, 3, Duration.ofSeconds(5));
        LogLines log = new LogLines(ClusterNode.class)) {
      Node leader = cluster.leader();
      leader.put("x", "kept");
      List<Node> followers = followers(cluster);
      long term = leader.member().status().term();
      for (Node follower : followers) {
        assertThat(follower.getCurrent("x")).isEqualTo("kept");
        var id = follower.member().running().node().id();
        assertThat(leader.member().running().peers().call(id, PeerCall.PRE_VOTE, term).join())
            .isEqualTo(PeerStream.NONE);
      }

      leader.replicated().divergence().report("The test closes the port, without a transfer.");

      await()
          .atMost(TIMEOUT)
          .until(() -> followers.stream().anyMatch(node -> node.member().isLeader()));
      assertThat(cluster.leader().member().status().term()).isEqualTo(term + 1);
      assertThat(log.count("its port refuses connections")).isOne();
    }
  }

  @Test
  void restartedNode_isReady_onlyWithTheWritesThatItMissed() {
    try (TestCluster cluster = TestCluster.start(directory, 3, Duration.ofSeconds(2))) {
      Node away = followers(cluster).getFirst();
      away.stop();
      Node leader = cluster.leader();
      IntStream.range(0, 500).forEach(number -> leader.put("x", "missed " + number));
      long missed = leader.sessions().visible().value();

      away.start();
      await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(1)).until(away.member()::isReady);

      assertThat(away.sessions().visible().value()).isGreaterThanOrEqualTo(missed);
    }
  }

  @Test
  void node_isCutOff_onlyWithoutAMajority() {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      Node leader = cluster.leader();
      List<Node> followers = followers(cluster);
      ClusterNode last = followers.getLast().member();

      followers.getFirst().kill();
      assertThat(last.isCutOff()).isFalse();
      leader.kill();

      await().atMost(TIMEOUT).until(last::isCutOff);
      assertThat(last.isReady()).isFalse();
    }
  }

  private static List<Node> followers(TestCluster cluster) {
    Node leader = cluster.leader();
    return cluster.nodes().stream().filter(node -> node != leader).toList();
  }
}
