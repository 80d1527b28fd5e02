package io.varve.faults.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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

  private void assertNothingIsLost(List<Fault> faults) throws IOException {
    FaultRun.Plan plan =
        new FaultRun.Plan(faults, faults.size(), Duration.ofSeconds(2), Waits.PATIENCE, 100, 1);
    ClusterSetup setup = ClusterSetup.threeNodes(ServerProcess.command("-Xmx256m"));

    FaultReport report = FaultRun.run(plan, setup, directory, log::info);

    assertThat(report.wrong()).isEmpty();
    assertThat(report.outages()).isEmpty();
    assertThat(report.rounds()).hasSameSizeAs(faults);
    FaultReport.Load load = requireNonNull(report.load());
    assertThat(load.acknowledged()).isPositive();
    assertThat(load.reads()).isPositive();
  }
}
