package io.varve.cluster;

import static io.varve.cluster.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.cluster.TestCluster.Node;
import io.varve.cluster.consistency.DivergenceCheck;
import io.varve.cluster.corrections.LeaderRequestCheck;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.replica.DivergenceMarker;
import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.mvcc.MvccStore;
import io.varve.store.StoreManager;
import io.varve.txn.ReadPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the detection of a lost write. Two nodes acknowledge the write; then one of the two
 * restarts from an old copy of its disk and forms a majority with the third node.
 */
@Tag("system")
@Timeout(180)
final class OldDiskTest {
  private final TestCluster cluster;
  private final Path image;
  private final Node witness;
  private final Node restored;
  private final Node absent;

  OldDiskTest(@TempDir Path directory) throws IOException {
    cluster = TestCluster.start(directory, 3, Duration.ofSeconds(2));
    image = directory.resolve("image");
    witness = cluster.leader();
    List<Node> followers = cluster.nodes().stream().filter(node -> node != witness).toList();
    restored = followers.getFirst();
    absent = followers.getLast();
    witness.put("x", "old");
    followers.forEach(node -> assertThat(node.getCurrent("x")).isEqualTo("old"));
    restored.stop();
    try (Stream<Path> files = Files.walk(restored.dataDirectory())) {
      for (Path file : files.toList()) {
        Files.copy(file, image.resolve(restored.dataDirectory().relativize(file)));
      }
    }
    restored.start();
    assertThat(restored.getCurrent("x")).isEqualTo("old");
    absent.stop();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"false,0", "false,5", "true,0", "true,5"})
  void nodeWithAWriteThatTheClusterLost_leavesAndKeepsTheWrite(boolean hasFlushed, int laterWrites)
      throws IOException {
    loseAWrite(hasFlushed, laterWrites);

    assertWitnessLeavesAndKeepsTheWrite();
  }

  @Test
  void restartedNode_servesLocalReads_onlyOnceALeaderHasCheckedIt() throws IOException {
    loseAWrite(true, 5);
    await().atMost(TIMEOUT).until(absent.member()::servesLocalReads);
    await().atMost(TIMEOUT).until(restored.member()::servesLocalReads);
    restored.kill();
    assertThat(absent.member().servesLocalReads()).as("without a majority").isTrue();
    absent.kill();

    witness.start();

    assertThat(witness.member().servesLocalReads()).isFalse();
  }

  /** The entries of both histories then have the same terms and indexes. */
  @Test
  void divergence_withEqualTermsAndIndexes_isDetected() throws IOException {
    witness.member().transferLeadershipTo(restored.asMember().id());
    await().atMost(TIMEOUT).until(restored.member()::isLeader);
    loseAWrite(true, 5);

    assertWitnessLeavesAndKeepsTheWrite();
  }

  @ParameterizedTest
  @CsvSource({"false,PT0S", "true,PT0S", "true,PT1H"})
  void snapshot_doesNotOverwriteAWriteThatTheClusterLost(
      boolean areTimesPruned, Duration witnessClockAhead) throws IOException {
    witness.setCommitTimesAhead(witnessClockAhead);
    loseAWrite(false, 5);
    Node next = restored.member().isLeader() ? absent : restored;
    cluster.leader().member().transferLeadershipTo(next.asMember().id()); // closes the segment
    await().atMost(TIMEOUT).until(next.member()::isLeader);
    next.put("y", "last");
    if (areTimesPruned) {
      pruneTimes(next, witness.sessions().visible().value());
    }
    long index = next.replicated().position().flushAndPersist().entry().getIndex();
    var _ =
        Objects.requireNonNull(next.member().running().node().division())
            .getRaftLog()
            .purge(index)
            .join();

    assertWitnessLeavesAndKeepsTheWrite();
  }

  @Test
  void nodeThatIsOnlyBehind_rejoins_althoughTheClusterHasPrunedItsTimes() {
    absent.start();
    cluster.leader().put("x", "later in the same term");
    assertThat(absent.getCurrent("x")).isEqualTo("later in the same term");
    long newest = absent.sessions().visible().value();
    absent.stop();
    pruneTimes(cluster.leader(), newest);

    absent.start();

    assertThat(absent.getCurrent("y")).isEqualTo("again");
  }

  @Test
  void snapshot_isRefused_whileNoMemberCanBeAsked() {
    var unconnected = new DivergenceCheck(witness.replicated(), Duration.ofSeconds(1));
    var snapshot =
        new LeaderRequestCheck.Request(RaftPeerId.valueOf("stranger"), 99, List.of(), true);
    try {
      assertThatThrownBy(() -> unconnected.check(snapshot, () -> 1))
          .hasMessageContaining("refuses a snapshot");
    } finally {
      unconnected.stop();
    }
  }

  private void pruneTimes(Node leader, long revision) {
    MvccStore store = leader.sessions().store();
    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              leader.put("y", "again");
              var _ = store.flush();
              leader.thinTimeIndex();
              return store.replica().timeMsOf(revision) == 0;
            });
  }

  private void loseAWrite(boolean hasFlushed, int laterWrites) throws IOException {
    cluster.leader().put("x", "new");
    assertThat(witness.getCurrent("x")).isEqualTo("new");
    if (hasFlushed) {
      var _ = witness.replicated().position().flushAndPersist();
    }
    // The follower first, so that no further term begins.
    (witness.member().isLeader() ? List.of(restored, witness) : List.of(witness, restored))
        .forEach(Node::kill);
    restored.wipe();
    Files.move(image, restored.dataDirectory());
    restored.start();
    absent.start();
    Node leader = cluster.leader();
    IntStream.range(0, laterWrites).forEach(number -> leader.put("y", "later " + number));
  }

  private void assertWitnessLeavesAndKeepsTheWrite() {
    witness.start();
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(1))
        .until(
            () -> {
              assertThat(witness.member().awaitCurrent()).isFalse();
              return witness.replicated().isStopped()
                  && DivergenceMarker.isRecordedIn(witness.raftDirectory());
            });
    assertThat(witness.member().state()).isEqualTo(MemberState.DIVERGED);
    assertThat(witness.member().isReady()).isFalse();
    assertThat(cluster.leader().getCurrent("x")).isEqualTo("old");

    witness.stop();
    assertThatThrownBy(witness::start).hasMessageContaining("varve.recovery.leave-cluster=true");
    witness.leave(true);
    try (StoreManager alone = witness.openAlone()) {
      var kept = alone.transactions().read(ReadPoint.LATEST, view -> view.get(Key.of("x")));
      var foreign = alone.transactions().read(ReadPoint.LATEST, view -> view.get(Key.of("y")));
      assertThat(Objects.requireNonNull(kept).value()).isEqualTo(Value.of("new"));
      assertThat(foreign).isNull();
    }
  }
}
