package io.varve.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code benchmarks.jar cluster-faults} as root, with real networks and disks. */
@Tag("lab")
@Timeout(3600)
final class ClusterFaultsLabIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final List<Process> runs = new ArrayList<>();

  @AfterEach
  void endRuns() {
    runs.forEach(Process::destroyForcibly);
  }

  @Test
  void everyFault_onThreeNodes_losesNothing() throws Exception {
    int status = start().waitFor();

    assertThat(status).as(output()).isZero();
    assertThat(Fault.values())
        .allSatisfy(fault -> assertThat(output()).contains("| `" + fault.label() + "` | 1 |"));
  }

  @Test
  void faults_onFiveNodesWithTls_loseNothing() throws Exception {
    String faults = "cut-leader,bridge,mtu-leader,move-leader,flap,quiet-cut,quiet-pause-cut";

    int status = start("--nodes=5", "--tls", "--faults=" + faults).waitFor();

    assertThat(status).as(output()).isZero();
  }

  @Test
  void run_killedWhileDiskHangs_leavesNoProcessOrLoopDevice() throws Exception {
    Process run = start("--faults=stall-leader-disk", "--hold=3600");
    await().atMost(Waits.PATIENCE).until(() -> output().contains("injected"));
    List<ProcessHandle> processes = run.descendants().toList();
    assertThat(loopDevices()).isNotEmpty();

    run.destroyForcibly();

    await().atMost(Waits.PATIENCE).until(() -> loopDevices().isEmpty());
    await()
        .atMost(Waits.PATIENCE)
        .until(() -> processes.stream().noneMatch(ProcessHandle::isAlive));
  }

  private Process start(String... options) throws IOException {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(Programs.ofJdk("java"), "-jar", "target/benchmarks.jar"));
    command.addAll(List.of("cluster-faults", "--out=" + directory));
    command.add("--jar=" + System.getProperty("varve.server.jar"));
    command.addAll(List.of(options));
    runs.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start());
    return runs.getLast();
  }

  private String output() throws IOException {
    return Files.readString(directory.resolve("output"));
  }

  /** Returns the loop devices whose files belong to this test. */
  private List<String> loopDevices() throws IOException {
    Process losetup = new ProcessBuilder("losetup", "--list").start();
    try (Stream<String> lines = losetup.inputReader().lines()) {
      return lines.filter(line -> line.contains(directory.toString())).toList();
    }
  }
}
