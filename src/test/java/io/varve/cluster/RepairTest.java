package io.varve.cluster;

import static io.varve.cluster.consistency.DigestComparison.Verdict.AGREES;
import static io.varve.cluster.consistency.DigestComparison.Verdict.DIFFERS;
import static io.varve.cluster.consistency.DigestComparison.Verdict.UNAVAILABLE;
import static io.varve.cluster.consistency.DigestComparison.Verdict.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.cluster.TestCluster.Node;
import io.varve.cluster.consistency.DigestComparison;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.raft.RaftEntry;
import io.varve.cluster.replica.ReplicaTestAccess;
import io.varve.jobs.ScrubJob;
import io.varve.log.Commit;
import io.varve.log.Write;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Provenance;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.Snapshot;
import io.varve.offline.CheckCommand;
import io.varve.testing.LogLines;
import io.varve.txn.ExpiredKeyDeleter;
import io.varve.txn.WriteView;
import io.varve.txn.options.TransactionOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests of clusters whose nodes are compared and repaired. */
@NullMarked
@Timeout(180)
@Tag("system")
final class RepairTest {
  private static final Key KEY = Key.of("k");

  /** Long enough that a busy machine does not change the leader. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  private final LogLines log = new LogLines(ClusterNode.class);

  @TempDir private Path directory;

  @AfterEach
  void stopListening() {
    log.close();
  }

  @Test
  void healthyNodes_agree_whenEmptyAndUnderLoad() {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      DigestComparison empty = follower(cluster, 0).member().compareStores();
      assertThat(verdicts(empty)).containsOnly(AGREES);
      assertThat(empty.majority()).extracting(digest -> digest.keys()).isEqualTo(0L);

      // Not in the common pool: Ratis needs it, and it may have one thread.
      CompletableFuture<Void> load =
          CompletableFuture.runAsync(() -> churn(cluster), Thread::startVirtualThread);
      do {
        assertThat(verdicts(cluster.leader().member().compareStores())).containsOnly(AGREES);
      } while (!load.isDone());
      load.join();
      assertThat(verdicts(cluster.leader().member().compareStores())).containsOnly(AGREES);
      assertThat(cluster.nodes()).allMatch(node -> node.member().repairs() == 0);
    }
  }

  /** Writes, expires and deletes keys, while each node flushes and prunes at its own times. */
  private static void churn(TestCluster cluster) {
    Random random = new Random(1);
    for (int round = 0; round < 25; round++) {
      write(
          cluster,
          view -> {
            view.deleteRange(KeyRange.prefix(Key.of("k" + random.nextInt(100))));
            for (int i = 0; i < 100; i++) {
              Value value = Value.of("v" + random.nextInt());
              view.put(Key.of("k" + random.nextInt(3000)), i < 10 ? value.expiringAt(1) : value);
            }
          });
      if (round % 3 == 0) {
        var leader = cluster.leader().sessions();
        var _ = new ExpiredKeyDeleter(leader.store(), leader.transactions()).expireOverdue();
      }
      MvccStore store = cluster.nodes().get(random.nextInt(3)).sessions().store();
      var _ = store.flush();
      var _ = store.prune(new PruneRequest(null, false, Duration.ofSeconds(1)));
    }
  }

  @Test
  void followerThatDiffers_isFoundOnSchedule_andRepairedWithItsLog() {
    try (TestCluster cluster =
        TestCluster.start(directory, 3, ELECTION_TIMEOUT, Duration.ofSeconds(1))) {
      Node bad = follower(cluster, 0);
      Revision forged = diverge(cluster, bad);

      awaitRepaired(bad);
      assertThat(bad.sessions().store().commitReader().base())
          .as("the forged commit is not in the log any more")
          .isGreaterThanOrEqualTo(forged.value());
      assertHealthy(cluster, bad);
    }
  }

  @Test
  void leaderThatDiffers_handsOver_andIsRepaired() {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      Node bad = follower(cluster, 0);
      var _ = diverge(cluster, bad);
      cluster.leader().member().transferLeadershipTo(bad.asMember().id());
      eventually(() -> bad.member().isLeader());
      long term = bad.member().status().term();

      assertThat(verdict(bad.member().compareStores(), bad)).isEqualTo(DIFFERS);

      awaitRepaired(bad);
      assertThat(cluster.leader().member().status().term()).isGreaterThan(term);
      assertHealthy(cluster, bad);
    }
  }

  @Test
  void withoutAMajority_noNodeIsReplaced() {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      Node bad = follower(cluster, 0);
      Node absent = follower(cluster, 1);
      var _ = diverge(cluster, bad);
      absent.stop();

      assertThat(verdicts(cluster.leader().member().compareStores()))
          .containsExactlyInAnyOrder(UNDECIDED, UNDECIDED, UNAVAILABLE);
      assertThat(bad.member().isComparisonUndecided()).isTrue();
      assertThat(bad.member().repairs()).isZero();

      absent.start();
      eventually(() -> verdict(cluster.leader().member().compareStores(), bad) == DIFFERS);
      assertThat(bad.member().isComparisonUndecided()).isFalse();
    }
  }

  @Test
  void corruptFile_isFoundByTheDigest_andRepaired() throws IOException {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      Node bad = follower(cluster, 0);
      write(cluster, RepairTest::putNoise);
      put(cluster, "right");
      eventually(() -> "right".equals(read(bad)));
      bad.stop();
      flipByteOfLargestFile(database(bad));
      bad.start();
      assertThat(bad.member().repairs()).as("the start does not read that block").isZero();

      eventually(
          () -> {
            assertThat(verdicts(cluster.leader().member().compareStores())).doesNotContain(DIFFERS);
            return bad.member().repairs() > 0;
          });

      awaitRepaired(bad);
      assertHealthy(cluster, bad);
    }
  }

  @Test
  void leaderThatCannotFlushOverACorruptBlock_isRepaired() throws IOException {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      Node bad = cluster.leader();
      write(
          cluster,
          view ->
              IntStream.range(0, 5_000)
                  .forEach(i -> view.put(Key.of("small/" + i), Value.of("value " + i))));
      var _ = bad.sessions().store().flush();
      flipByteOfLargestFile(database(bad));
      var _ = StoreCommits.deleteRange(bad.sessions().store(), KeyRange.prefix(Key.of("small/")));
      put(cluster, "right");

      assertThatThrownBy(bad.sessions().store()::flush)
          .hasFieldOrPropertyWithValue("code", ErrorCode.STORAGE_CORRUPTED);

      awaitRepaired(bad);
      assertHealthy(cluster, bad);
    }
  }

  @Test
  void corruptionThatTheScrubFinds_isRepaired() throws IOException {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      Node bad = follower(cluster, 0);
      write(cluster, RepairTest::putNoise);
      put(cluster, "right");
      eventually(() -> "right".equals(read(bad)));
      var _ = bad.sessions().store().flush();
      flipByteOfLargestFile(database(bad));
      var settings =
          new ScrubJob.Settings(Duration.ofHours(1), 1 << 30, directory.resolve("SCRUB"));

      var _ = new ScrubJob(bad.sessions(), List::of, settings, InstantSource.system()).runOnce();

      awaitRepaired(bad);
      assertHealthy(cluster, bad);
      bad.kill();
      Path home = directory.resolve(bad.asMember().id());
      var report = new ByteArrayOutputStream();
      var out = new PrintStream(report, true, StandardCharsets.UTF_8);
      boolean isIntact = new CheckCommand().run(home, home.resolve("log"), directory, out);
      assertThat(isIntact).as(report.toString(StandardCharsets.UTF_8)).isTrue();
    }
  }

  @Test
  void corruptionWithoutAnIntactSource_leavesAllNodesServing() throws IOException {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      write(cluster, RepairTest::putNoise);
      put(cluster, "right");
      for (Node node : cluster.nodes()) {
        eventually(() -> "right".equals(read(node)));
      }
      cluster.nodes().forEach(Node::stop);
      for (Node node : cluster.nodes()) {
        flipByteOfLargestFile(database(node));
        node.start();
      }

      eventually(
          () ->
              cluster.leader().member().compareStores().nodes().stream()
                  .allMatch(DigestComparison.Node::needsRepair));

      log.await("No node has a store to trust");
      put(cluster, "after");
      for (Node node : cluster.nodes()) {
        eventually(() -> node.member().needsRepair() && node.member().isReady());
        eventually(() -> "after".equals(read(node)));
        assertThat(node.member().repairs()).isZero();
      }
    }
  }

  @Test
  void repairOfANodeThatGetsNoEntries_givesUp_andSucceedsLater() {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      Node bad = follower(cluster, 0);
      try (RaftFaults _ = RaftFaults.dropEntries(bad.asMember().id())) {
        put(cluster, "right");
        bad.replicated()
            .quarantine()
            .recordCorruption(StoreErrors.corrupted("the test says so.", null));

        await().until(() -> bad.member().repairs() == 1);
        log.await("the log of this node has stayed at entry");
      }

      awaitRepaired(bad);
      assertHealthy(cluster, bad);
    }
  }

  /** The damage of the sources is in the middle of old versions, which a digest skips. */
  @Test
  void corruptCopy_replacesNothing() throws IOException {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      Random random = new Random(1);
      for (int i = 0; i < 60; i++) {
        byte[] noise = new byte[10_000];
        random.nextBytes(noise);
        write(cluster, view -> view.put(KEY, Value.wrap(noise, null)));
      }
      put(cluster, "right");
      for (Node node : cluster.nodes()) {
        eventually(() -> "right".equals(read(node)));
        var _ = node.sessions().store().flush();
        flipByteOfLargestFile(database(node));
      }
      Node bad = follower(cluster, 0);

      bad.replicated()
          .quarantine()
          .recordCorruption(StoreErrors.corrupted("the test says so.", null));

      log.await("The copy from node");
      assertThat(bad.member().repairs()).isZero();
      assertThat(read(bad)).isEqualTo("right");
    }
  }

  @Test
  void copyForANodeThatIsFarBehind_isVerifiedOnArrival() throws IOException {
    try (TestCluster cluster = TestCluster.start(directory, 1, ELECTION_TIMEOUT)) {
      write(cluster, RepairTest::putNoise);
      Node only = cluster.leader();
      Path arrived = database(only).resolveSibling(ReplicaTestAccess.ARRIVED_DIRECTORY);
      var _ = only.replicated().copyTo(arrived);
      flipByteOfLargestFile(arrived);

      ReplicaTestAccess.installSnapshot(only.replicated());

      eventually(() -> only.member().needsRepair());
    }
  }

  private static void putNoise(WriteView view) {
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      byte[] noise = new byte[1000];
      random.nextBytes(noise);
      view.put(Key.of("noise/" + i), Value.wrap(noise, null));
    }
  }

  /** The third node is down, so there is no leader without the vote of the one in repair. */
  @Test
  void repairOfAStoreThatCannotOpen_waitsForDiskSpaceAndAVerifiedSource() throws IOException {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      put(cluster, "right");
      Node bad = follower(cluster, 0);
      Node absent = follower(cluster, 1);
      bad.stop();
      absent.stop();
      Files.writeString(database(bad).resolve("CURRENT"), "damaged");
      Path sparse = database(bad).resolve("sparse");
      try (var file = new RandomAccessFile(sparse.toFile(), "rw")) {
        file.setLength(Files.getFileStore(directory).getTotalSpace());
      }

      bad.start();

      log.await("Free disk space");
      Files.delete(sparse);
      log.await("No node has a store to trust");
      eventually(() -> put(cluster, "right").value() > 0);
      assertThat(bad.member().state()).isEqualTo(MemberState.REPAIRING);

      absent.start();
      awaitRepaired(bad);
      assertHealthy(cluster, bad);
    }
  }

  @Test
  void repairThatIsKilled_servesNothing_andIsResumed() {
    try (TestCluster cluster = TestCluster.start(directory, 3, ELECTION_TIMEOUT)) {
      Node bad = follower(cluster, 0);
      var _ = diverge(cluster, bad);
      List<Node> others = cluster.nodes().stream().filter(node -> node != bad).toList();
      others.forEach(Node::stop);
      bad.replicated().quarantine().start("The test says so.");
      assertThat(bad.member().hasTrustedStore()).isFalse();
      assertThat(bad.member().isReady()).isFalse();
      eventually(() -> bad.member().state() == MemberState.REPAIRING);

      bad.kill();
      bad.start();

      assertThat(bad.member().state()).isEqualTo(MemberState.REPAIRING);
      assertThat(bad.member().isReady()).isFalse();
      assertThatThrownBy(() -> read(bad)).hasMessage(ReplicaTestAccess.QUARANTINE_REFUSAL);
      assertThatThrownBy(() -> bad.replicated().copyTo(directory.resolve("copy")))
          .hasMessage(ReplicaTestAccess.QUARANTINE_REFUSAL);
      others.forEach(Node::start);
      awaitRepaired(bad);
      assertHealthy(cluster, bad);

      bad.kill();
      bad.start();
      assertThat(bad.member().repairs()).as("the repair is over for good").isZero();
    }
  }

  /**
   * Gives a follower a commit of the leader with a wrong value, as faulty memory could. Returns its
   * revision.
   */
  private static Revision diverge(TestCluster cluster, Node follower) {
    long before = put(cluster, "before").value();
    eventually(() -> follower.sessions().visible().value() == before);
    TermIndex place = follower.replicated().position().applied().entry();
    List<Write> wrong = List.of(new Write(KEY, Value.of("wrong")));
    try (RaftFaults _ = RaftFaults.dropEntries(follower.asMember().id())) {
      assertThat(put(cluster, "right").value()).isEqualTo(before + 1);
      long timeMs = cluster.leader().sessions().store().replica().timeMsOf(before + 1);
      Commit forged = new Commit(before + 1, before, timeMs, Provenance.NONE, wrong);
      ReplicaTestAccess.apply(
          follower.replicated(), place, new RaftEntry(place.getTerm(), List.of(forged)));
    }
    return new Revision(before + 1);
  }

  private static void awaitRepaired(Node node) {
    eventually(() -> node.member().repairs() == 1 && node.member().isReady());
  }

  private static void assertHealthy(TestCluster cluster, Node repaired) {
    eventually(() -> "right".equals(read(repaired)));
    put(cluster, "after");
    eventually(
        () ->
            verdicts(cluster.leader().member().compareStores())
                .equals(List.of(AGREES, AGREES, AGREES)));
    assertThat(read(repaired)).isEqualTo("after");
    assertThat(cluster.nodes().stream().mapToLong(node -> node.member().repairs()).sum()).isOne();
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(TestCluster.TIMEOUT).ignoreException(StoreException.class).until(condition);
  }

  private static Node follower(TestCluster cluster, int number) {
    Node leader = cluster.leader();
    return cluster.nodes().stream().filter(node -> node != leader).toList().get(number);
  }

  private static List<DigestComparison.Verdict> verdicts(DigestComparison comparison) {
    return comparison.nodes().stream().map(comparison::verdict).toList();
  }

  private static DigestComparison.Verdict verdict(DigestComparison comparison, Node node) {
    return comparison.nodes().stream()
        .filter(each -> each.id().equals(node.asMember().id()))
        .map(comparison::verdict)
        .findFirst()
        .orElseThrow();
  }

  private static Revision put(TestCluster cluster, String value) {
    return write(cluster, view -> view.put(KEY, Value.of(value)));
  }

  private static Revision write(TestCluster cluster, Consumer<WriteView> work) {
    return cluster
        .leader()
        .sessions()
        .transactions()
        .execute(
            TransactionOptions.DEFAULTS,
            view -> {
              work.accept(view);
              return true;
            })
        .revision();
  }

  private static @Nullable String read(Node node) {
    try (Snapshot now = node.sessions().store().snapshot()) {
      Entry found = now.get(KEY);
      return found == null ? null : found.value().utf8();
    }
  }

  private Path database(Node node) {
    return directory.resolve(node.asMember().id()).resolve("db");
  }

  private static void flipByteOfLargestFile(Path database) throws IOException {
    try (Stream<Path> files = Files.list(database)) {
      Path largest =
          files
              .filter(file -> file.toString().endsWith(".sst"))
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
      try (var file = new RandomAccessFile(largest.toFile(), "rw")) {
        file.seek(file.length() / 2);
        int before = file.read();
        file.seek(file.length() / 2);
        file.write(~before);
      }
    }
  }
}
