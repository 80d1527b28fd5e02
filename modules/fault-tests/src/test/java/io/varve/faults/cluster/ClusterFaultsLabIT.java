package io.varve.faults.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code fault-tests.jar cluster-faults} as root, with real networks and disks. */
@Tag("lab")
@Timeout(3600)
final class ClusterFaultsLabIT {
  private LabCommand command;

  @BeforeEach
  void prepare(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
    command = new LabCommand("cluster-faults", directory);
  }

  @AfterEach
  void endRuns() {
    command.close();
  }

  @Test
  void everyFault_onThreeNodes_losesNothing() throws Exception {
    int status = command.start().waitFor();

    assertThat(status).as(command.output()).isZero();
    assertThat(Fault.ofCluster())
        .allSatisfy(fault -> assertThat(command.output()).contains("| `" + fault + "` | 1 |"));
  }

  @Test
  void faults_onFiveNodesWithTls_loseNothing() throws Exception {
    String faults = "cut-leader,bridge,mtu-leader,move-leader,flap,quiet-cut,quiet-pause-cut";

    int status = command.start("--nodes=5", "--tls", "--faults=" + faults).waitFor();

    assertThat(status).as(command.output()).isZero();
  }

  @Test
  void everyFault_underEtcdsApi_keepsCallsWatchesAndLeases() throws Exception {
    int status = command.start("--etcd-api", "--hold=8").waitFor();

    assertThat(status).as(command.output()).isZero();
    assertThat(command.output())
        .containsPattern("[1-9][0-9,]* writes were acknowledged")
        .containsPattern("[1-9][0-9,]* of them after progress")
        .containsPattern("leases had [1-9][0-9,]* keep-alives");
  }

  @Test
  void run_killedWhileDiskHangs_leavesNoProcessOrLoopDevice() throws Exception {
    Process run = command.start("--faults=stall-leader-disk", "--hold=3600");
    await().atMost(Waits.PATIENCE).until(() -> command.output().contains("injected"));
    List<ProcessHandle> processes = run.descendants().toList();
    assertThat(command.loopDevices()).isNotEmpty();

    run.destroyForcibly();

    await().atMost(Waits.PATIENCE).until(() -> command.loopDevices().isEmpty());
    await()
        .atMost(Waits.PATIENCE)
        .until(() -> processes.stream().noneMatch(ProcessHandle::isAlive));
  }
}
