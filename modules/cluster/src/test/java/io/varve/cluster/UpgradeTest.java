package io.varve.cluster;

import static io.varve.cluster.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.cluster.TestCluster.Node;
import io.varve.cluster.peer.PeerTestAccess;
import io.varve.mvcc.schema.StoreFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The gate for new records, and members that are too old. */
@Tag("system")
@Timeout(180)
final class UpgradeTest {
  @TempDir private Path directory;

  private static int formatOf(Node node) {
    return node.sessions().latest().store().formatVersion();
  }

  @Test
  void newCluster_raisesEachStore_andStaysOpenWithoutAMember() {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      for (Node node : cluster.nodes()) {
        await().atMost(TIMEOUT).until(() -> formatOf(node) == StoreFormat.NEWEST);
      }
      Node added = cluster.startAnother();
      assertThat(formatOf(added)).as("before it joins").isEqualTo(StoreFormat.PRECEDING);
      assertThat(added.replicated().allowsNewRecords()).isFalse();

      cluster.nodes().subList(0, 3).forEach(Node::kill);
      Node alone = cluster.nodes().getFirst();
      alone.start();

      assertThat(alone.replicated().allowsNewRecords()).isTrue();
    }
  }

  @Test
  void oldMembers_areRefused_untilTheyAreUpgraded() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      cluster.leader().put("x", "kept");
      Node upgraded = cluster.nodes().getFirst();
      List<Node> others = cluster.nodes().subList(1, 3);
      others.forEach(Node::kill);
      Server second = PeerTestAccess.startOldNode(others.getFirst().asMember());
      Server third = PeerTestAccess.startOldNode(others.getLast().asMember());
      try {
        await().atMost(TIMEOUT).until(() -> upgraded.member().refusals().size() == 2);
        assertThat(upgraded.member().failoverProblems().getFirst())
            .contains("refuses the member n2", "Upgrade all nodes to 0.5.0 first");
      } finally {
        second.shutdownNow().awaitTermination();
        third.shutdownNow().awaitTermination();
      }

      others.forEach(Node::start);

      await().atMost(TIMEOUT).until(() -> upgraded.member().refusals().isEmpty());
      assertThat(upgraded.getCurrent("x")).isEqualTo("kept");
    }
  }

  @Test
  void refusedFollower_getsNoEntries() {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      Node leader = cluster.leader();
      Node refused =
          cluster.nodes().stream().filter(each -> each != leader).findAny().orElseThrow();
      leader.member().running().node().refuse(refused.member().running().node().id()::equals);

      leader.put("x", "new");
      await().atMost(TIMEOUT).until(() -> !refused.member().isReady());
      assertThat(refused.sessions().visible()).isLessThan(leader.sessions().visible());

      leader.member().running().node().refuse(_ -> false);
      assertThat(refused.getCurrent("x")).isEqualTo("new");
    }
  }
}
