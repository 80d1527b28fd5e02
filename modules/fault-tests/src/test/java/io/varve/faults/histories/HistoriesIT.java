package io.varve.faults.histories;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.ServerProcess;
import io.varve.UnreliableProxy;
import io.varve.client.RetryPolicy;
import io.varve.client.VarveClient;
import io.varve.faults.cluster.Cluster;
import io.varve.faults.cluster.ClusterSetup;
import io.varve.faults.cluster.Fault;
import io.varve.faults.histories.HistoryRun.Plan;
import io.varve.faults.histories.Txn.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Short runs; {@code fault-tests.jar histories} goes on for longer. */
@Timeout(600)
final class HistoriesIT {
  private static final int TRANSACTIONS = 25;
  private static final int MOST_RUNS = 50;
  private static final int FAULT_ONE_IN = 8;

  /** Has few attempts, so that some outcomes stay unknown. */
  private static final RetryPolicy RETRY =
      new RetryPolicy(4, Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ofSeconds(10));

  private static Cluster node;

  @TempDir private Path directory;
  private long seed;

  @BeforeAll
  static void start(@TempDir Path data) throws IOException {
    node = new Cluster(data, ClusterSetup.varve(ServerProcess.command("-Xmx256m"), 1), List.of());
    node.start();
  }

  @AfterAll
  static void stop() throws IOException {
    node.close();
  }

  @Test
  void everyFault_leavesHistoriesStrictlySerializable() throws IOException {
    List<Verdict> verdicts =
        run(
            node,
            List.of(Fault.FLUSH, Fault.PRUNE, Fault.PAUSE, Fault.RESTORE, Fault.KILL),
            "SERIALIZABLE");
    assertThat(verdicts)
        .allSatisfy(verdict -> assertThat(verdict.anomalies()).isEmpty())
        .allSatisfy(verdict -> assertThat(verdict.count(Outcome.OK)).isGreaterThan(TRANSACTIONS))
        .extracting(verdict -> String.join(" ", verdict.checks()))
        .containsExactly(
            "order revisions restore",
            "order revisions restore",
            "total revisions restore",
            "revisions restore",
            "order revisions",
            "order revisions",
            "total revisions",
            "revisions");
  }

  /** The anomalies need transactions that overlap, so the test runs until it has seen them. */
  @Test
  void snapshotIsolation_showsItsAnomaliesAndNoOthers() throws IOException {
    Set<String> missing = new HashSet<>(Set.of("G2-item", "write-skew", "phantom"));
    for (int i = 0; i < MOST_RUNS && !missing.isEmpty(); i++) {

      for (Verdict verdict : run(node, List.of(), "SNAPSHOT")) {
        assertThat(verdict.isValid(true)).as(verdict.summary()).isTrue();
        verdict.anomalies().forEach(anomaly -> missing.remove(anomaly.name()));
      }
    }
    assertThat(missing).isEmpty();
  }

  @Test
  void sharedClient_throughUnreliableProxyAndKills_isStrictlySerializable() throws IOException {
    assertSharedClientIsStrictlySerializable(node, Fault.KILL);
  }

  @Test
  void sharedClient_throughUnreliableProxyAndFailover_isStrictlySerializable() throws IOException {
    List<String> command = ServerProcess.command("-Xmx256m");
    try (Cluster cluster =
        new Cluster(directory.resolve("cluster"), ClusterSetup.varve(command, 3), List.of())) {
      cluster.start();
      assertSharedClientIsStrictlySerializable(cluster, Fault.KILL_LEADER);
    }
  }

  private void assertSharedClientIsStrictlySerializable(Cluster target, Fault fault)
      throws IOException {
    List<Integer> ports = target.apis().stream().map(api -> api.node().getPort()).toList();
    var faults = EnumSet.allOf(UnreliableProxy.Fault.class);
    try (var proxy = new UnreliableProxy(ports, faults, FAULT_ONE_IN, seed);
        VarveClient client =
            VarveClient.builder(proxy.uri())
                .discoverNodes(false)
                .requestTimeout(Duration.ofSeconds(2))
                .retry(RETRY)
                .build()) {
      assertThat(
              run(
                  target,
                  ClientAttempt.through(client),
                  List.of(fault),
                  1,
                  4 * TRANSACTIONS,
                  "SERIALIZABLE"))
          .hasSameSizeAs(Workload.values())
          .allSatisfy(verdict -> assertThat(verdict.anomalies()).as(verdict.summary()).isEmpty());
      assertThat(proxy.answeredFrames()).isPositive();
    }
  }

  private List<Verdict> run(Cluster target, List<Fault> faults, String isolation)
      throws IOException {
    return run(target, Attempt::run, faults, 5, TRANSACTIONS, isolation);
  }

  private List<Verdict> run(
      Cluster target,
      Attempt.Runner runner,
      List<Fault> faults,
      int rounds,
      int transactions,
      String isolation)
      throws IOException {
    Plan plan = new Plan(List.of(Workload.values()), transactions, 12, 200, isolation, seed++);
    List<Verdict> verdicts = new ArrayList<>();
    try (HistoryRun run = new HistoryRun(plan, target.apis(), runner, Supplier::get, directory)) {
      for (Path file :
          faults.isEmpty()
              ? run.record(rounds)
              : run.record(target, faults, rounds, Duration.ofSeconds(1), _ -> {})) {
        verdicts.add(Verdict.of(file));
      }
    }
    return verdicts;
  }
}
