package io.varve.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cluster.TestCluster.Node;
import io.varve.cluster.replica.ReplicaTestAccess;
import io.varve.testing.SyncRecording;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Only a snapshot that is complete and synced replaces a store. */
@Timeout(120)
final class SnapshotDurabilityTest {
  private final TestCluster cluster;
  private final Node leader;
  private final Path sent;

  SnapshotDurabilityTest(@TempDir Path directory) {
    cluster = TestCluster.start(directory, 1, Duration.ofSeconds(1));
    leader = cluster.leader();
    leader.put("x", "1");
    sent = dataOf(leader).resolve(ReplicaTestAccess.SNAPSHOT_DIRECTORY).resolve("sent");
  }

  private static Path dataOf(Node node) {
    return node.raftDirectory().resolveSibling("");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void receivedSnapshot_isSyncedBeforeItIsRenamed() throws IOException {
    Node added = cluster.startAnother();
    List<Path> synced;
    try (SyncRecording syncs = new SyncRecording()) {
      leader.member().add(added.asMember());
      synced = syncs.paths();
    }

    Path arriving = dataOf(added).resolve("group-copy.tmp");
    Path database = synced.stream().filter(path -> path.startsWith(arriving)).toList().getLast();
    try (Stream<Path> files = Files.list(sent)) {
      assertThat(files.map(file -> database.resolve(file.getFileName())))
          .anyMatch(file -> file.toString().endsWith(".sst"))
          .allSatisfy(
              file -> assertThat(synced).containsSubsequence(file, database, dataOf(added)));
    }
    assertThat(added.getCurrent("x")).isEqualTo("1");
  }

  @Test
  void ownSnapshot_thatACrashLeftHalfDeleted_doesNotReplaceTheStore() throws IOException {
    leader.stop();
    Files.writeString(Files.createDirectories(sent).resolve("000009.sst"), "left over");
    Path renamed =
        Files.createDirectory(dataOf(leader).resolve("group-copy.tmp20270101-000000_000"));

    leader.start();

    assertThat(cluster.leader().getCurrent("x")).isEqualTo("1");
    assertThat(sent).doesNotExist();
    assertThat(renamed).doesNotExist();
  }

  @Test
  void arrivedSnapshot_isInstalledByTheNextRaftServer() throws IOException {
    Node follower = addFollowerWithArrivedSnapshot();

    follower.member().running().node().restart(() -> follower.replicated().position().rewind());

    assertInstalled(follower);
  }

  @Test
  void arrivedSnapshot_isInstalledByTheNextStart() throws IOException {
    Node follower = addFollowerWithArrivedSnapshot();

    follower.stop();
    follower.start();

    assertInstalled(follower);
  }

  private Node addFollowerWithArrivedSnapshot() throws IOException {
    Node follower = cluster.startAnother();
    leader.member().add(follower.asMember());
    assertThat(follower.getCurrent("x")).isEqualTo("1");
    Path arrived = dataOf(follower).resolve(ReplicaTestAccess.ARRIVED_DIRECTORY);
    var _ = leader.replicated().copyTo(arrived);
    Files.createFile(arrived.resolve("from-the-snapshot"));
    return follower;
  }

  private static void assertInstalled(Node follower) {
    assertThat(follower.getCurrent("x")).isEqualTo("1");
    assertThat(follower.replicated().replacer().database().resolve("from-the-snapshot")).exists();
  }
}
