package io.varve.faults.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.ServerProcess;
import io.varve.faults.histories.ClusterWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A short run with faults that need no root; {@link ClusterFaultsLabIT} has all faults. */
@Timeout(600)
final class ClusterFaultsIT {
  private static final Logger log = LoggerFactory.getLogger(ClusterFaultsIT.class);

  private static final List<Fault> OTHER_FAULTS =
      List.of(
          Fault.KILL_ALL,
          Fault.STOP_LEADER,
          Fault.PAUSE_LEADER,
          Fault.PAUSE_FOLLOWER,
          Fault.FAIL_LEADER_WRITES,
          Fault.FAIL_FOLLOWER_WRITES,
          Fault.TRANSFERS);

  @TempDir private Path directory;

  @Test
  @Tag("smoke")
  void killedLeader_losesNothing() throws IOException {
    assertNothingIsLost(List.of(Fault.KILL_LEADER));
  }

  @Test
  void otherFaultsOfProcesses_loseNothing() throws IOException {
    assertNothingIsLost(OTHER_FAULTS);
  }

  /** A control: two servers that share no data must not pass as a cluster. */
  @Test
  void unrelatedServers_breakEveryGuarantee() throws IOException {
    ClusterSetup setup = ClusterSetup.varve(ServerProcess.command("-Xmx256m"), 1);
    try (Cluster one = new Cluster(directory.resolve("one"), setup, List.of());
        Cluster other = new Cluster(directory.resolve("other"), setup, List.of())) {
      var _ = other.launch();
      one.start();
      other.start();
      List<Api> both = List.of(one.apis().getFirst(), other.apis().getFirst());
      Set<String> missing =
          new HashSet<>(
              Set.of(
                  "Stale response",
                  "Two increments of counter",
                  "Two increments of register",
                  "A read of register",
                  "A read lacks the large commit",
                  "its repetition",
                  "A valid request"));
      try (Workload work = new ClusterWorkload(both, 200, 1, directory)) {
        Waits.await(
            "the violations",
            () -> {
              work.takeWrong().forEach(wrong -> missing.removeIf(wrong::contains));
              return missing.isEmpty();
            });
        Waits.await(
            "many commits that the first server lacks",
            () ->
                both.getLast()
                        .patiently(api -> api.get("/v1/count?prefix=histories/"))
                        .required("keys")
                        .asLong()
                    > 100);
        String uninvited = "{\"success\":[{\"add\":{\"key\":\"counter\",\"delta\":1000000}}]}";
        assertThat(both.getFirst().withTimeout(Waits.PATIENCE).tryPost("/v1/txn", uninvited))
            .isPresent();
        var plan = new FaultRun.Plan(List.of(), Duration.ZERO, Duration.ZERO, 1);

        FaultReport report = new FaultRun(plan, one, work, _ -> {}).run();

        assertThat(
                List.of(
                    "The key counter is",
                    "The nodes have different data",
                    "list-append-1.edn: lost-append",
                    "list-append-1.edn: stale-revision",
                    "bank-1.edn: wrong-total",
                    "bank-1.edn: lost-commit"))
            .filteredOn(
                expected -> report.wrong().stream().noneMatch(wrong -> wrong.contains(expected)))
            .as("violations that were not reported")
            .isEmpty();
      }
    }
  }

  private void assertNothingIsLost(List<Fault> faults) throws IOException {
    var plan =
        FaultRun.Plan.shuffled(faults, faults.size(), Duration.ofSeconds(2), Waits.PATIENCE, 1);
    ClusterSetup setup = ClusterSetup.varve(ServerProcess.command("-Xmx256m"), 3);

    FaultReport report;
    try (Cluster cluster = new Cluster(directory, setup, faults)) {
      cluster.start();
      try (Workload work = new ClusterWorkload(cluster.apis(), 100, 1, directory)) {
        report = new FaultRun(plan, cluster, work, log::info).run();
      }
    }

    assertThat(report.wrong()).isEmpty();
    assertThat(report.outages()).isEmpty();
    assertThat(report.rounds()).hasSameSizeAs(faults);
    FaultReport.Load load = requireNonNull(report.load());
    assertThat(load.acknowledged()).isPositive();
    assertThat(load.reads()).isPositive();
  }
}
