package io.varve.client;

import static io.varve.ServerProcess.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** Runs eight {@link LockProgram}s, and kills and pauses them. */
final class LockContest implements AutoCloseable {
  private static final int PROCESSES = 8;

  private final VarveClient varve;
  private final URI server;
  private final Path log;
  private final Random random;
  private final List<Process> processes = new ArrayList<>();

  LockContest(VarveClient varve, URI server, Path log, long seed) {
    this.varve = varve;
    this.server = server;
    this.log = log;
    this.random = new Random(seed);
  }

  /** Starts the missing processes, and waits until each one has written under the lock. */
  void fill() throws IOException {
    while (processes.size() < PROCESSES) {
      processes.add(
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Xmx32m",
                  "-XX:+UseSerialGC",
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  LockProgram.class.getName(),
                  server.toString())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start());
    }
    await()
        .atMost(PATIENCE.multipliedBy(2))
        .untilAsserted(
            () ->
                assertThat(newest(LockProgram.ACCEPTED).map(LockContest::pid))
                    .containsAll(processes.stream().map(Process::pid).toList()));
  }

  /**
   * Kills or pauses the holder between two of its writes, until another process has written. Does
   * the opposite to a second process, wherever that is.
   */
  void disturb(boolean killsHolder) throws IOException, InterruptedException {
    varve.delete(LockProgram.STALLED);
    varve.put(LockProgram.ORDERS + "stall", "");
    String stamp =
        await()
            .atMost(PATIENCE)
            .until(() -> varve.get(LockProgram.STALLED), Optional::isPresent)
            .orElseThrow()
            .text();
    Process holder = processes.stream().filter(p -> p.pid() == pid(stamp)).findAny().orElseThrow();
    List<Process> others = processes.stream().filter(p -> !p.equals(holder)).toList();
    Process other = others.get(random.nextInt(others.size()));
    Process paused = killsHolder ? other : holder;
    Process killed = killsHolder ? holder : other;
    signal("STOP", paused);
    killed.destroyForcibly().waitFor();
    processes.remove(killed);

    long token = LockHistory.token(stamp);
    await()
        .atMost(PATIENCE)
        .until(() -> newest(LockProgram.ACCEPTED).anyMatch(s -> LockHistory.token(s) > token));
    signal("CONT", paused);
    if (!killsHolder) {
      holder.getOutputStream().write('\n');
      holder.getOutputStream().flush();
      await().atMost(PATIENCE).until(() -> newest(LockProgram.REFUSED).anyMatch(stamp::equals));
    }
  }

  private Stream<String> newest(String prefix) {
    return varve
        .scan(VarveScan.prefix(prefix).reversed().pageSize(100))
        .limit(100)
        .map(VarveEntry::text);
  }

  private static long pid(String stamp) {
    return Long.parseLong(stamp.substring(stamp.indexOf(' ') + 1));
  }

  private static void signal(String name, Process process)
      throws IOException, InterruptedException {
    String command = "kill -" + name + " " + process.pid();
    assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor()).isZero();
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
