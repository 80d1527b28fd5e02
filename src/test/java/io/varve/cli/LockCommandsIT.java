package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.cli.CommandLineRunner.Ended;
import io.varve.client.VarveClient;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.lock.HeldLock;
import io.varve.client.queue.JobInfo;
import io.varve.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands {@code lock}, {@code elect} and {@code member}, against a cluster of one node. */
@DisabledOnOs(OS.WINDOWS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
final class LockCommandsIT {
  private final Path temp;
  private final ServerProcess server;
  private final String url;
  private final CommandLineRunner shell;
  private final VarveClient client;

  LockCommandsIT(@TempDir Path temp) throws IOException {
    this.temp = temp;
    server = ServerProcess.start(temp, "server", List.of("-Xmx256m"), ServerProcess.clusterOfOne());
    server.awaitLeader();
    url = "http://127.0.0.1:" + server.port();
    shell = new CommandLineRunner(Map.of("VARVE_URL", url), false);
    client = VarveClient.connect(URI.create(url));
  }

  @AfterAll
  void stop() {
    client.close();
    server.close();
  }

  @Test
  void lock_free_passesRisingTokensReturnsTheExitCodeAndReleases() throws IOException {
    Path seen = temp.resolve("tokens");
    String script = "echo $VARVE_FENCING_TOKEN >> \"$0\"; [ $VARVE_LOCK_KEY = a ] && exit 42";
    for (String command : List.of("lock", "elect")) {
      assertThat(shell.run(command, "a", "--", "sh", "-c", script, seen.toString()))
          .isEqualTo(new Ended(42, "", ""));
    }
    assertThat(numbers(seen)).hasSize(2).isSorted().doesNotHaveDuplicates();
    assertThat(shell.run("lock", "a", "--", temp.resolve("nothing").toString()).code())
        .isEqualTo(127);
    assertThat(shell.run("lock", "a", "--show").code()).isEqualTo(1);
  }

  @Test
  void lock_alreadyHeld_doesNotRunTheCommand() throws InterruptedException {
    Path ran = temp.resolve("ran");
    try (HeldLock held = client.lock("b").owner("node 7").acquire()) {
      for (String timeout : List.of("0s", "200ms")) {
        Ended ended = shell.run("lock", "b", "--timeout", timeout, "--", "touch", ran.toString());
        assertThat(ended.code()).isEqualTo(3);
      }
      assertThat(shell.run("elect", "b", "--show").out())
          .isEqualTo("owner: node 7\ntoken: " + held.token() + "\n");
    }
    assertThat(ran).doesNotExist();
  }

  @Test
  void queueMigrate_oldQueue_movesEachUnclaimedJobOnceAndExportWarns() {
    List.of("1", "2", "3", "4").forEach(id -> client.put("old/_jobs/" + id, "job " + id));
    client.put("old/_claims/2", "a worker");
    client.put("old/_claims/3", VarveValue.text("delayed").expiringAfter(Duration.ofHours(1)));
    client.put("old/_deliveries/3/attempts", "{}");
    client.put("old/_dead/5", "job 5");
    client.put("old/_errors/5", "{\"error\":\"no address\"}");

    Ended first = shell.run("queue", "migrate", "old");
    assertThat(first.code()).isEqualTo(3);
    assertThat(first.out()).isEqualTo("jobs: 3\ndeadLetters: 1\nclaimed: 1\n");
    client.delete("old/_claims/2");
    assertThat(shell.run("queue", "migrate", "old").code()).isZero();

    assertThat(client.queue("old").jobs(10))
        .map(job -> job.value().text() + " " + job.state())
        .containsExactly("job 1 READY", "job 3 DELAYED", "job 4 READY", "job 2 READY");
    assertThat(client.queue("old").deadLetters(10))
        .map(JobInfo::error)
        .containsExactly("no address");
    assertThat(client.count(VarveScan.prefix("old/"))).isZero();
    assertThat(shell.run("export", "--prefix", "old").err())
        .contains("does not contain the jobs of these queues: old");
  }

  @Test
  void lock_lostAndSigtermIgnored_killsTheProcessTree() throws Exception {
    Path pids = temp.resolve("lost");
    String script = "trap '' TERM; sleep 600 & echo $! > \"$0\"; wait";
    FutureTask<Ended> locked = start("lock", "c", "--", "sh", "-c", script, pids.toString());
    awaitThat(() -> numbers(pids).size() == 1);

    revoke("c");

    Ended ended = locked.get(ServerProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertThat(ended.code()).isEqualTo(3);
    assertThat(ended.err()).contains("The lock c", "was lost");
    awaitThat(() -> hasEnded(numbers(pids).getFirst()));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void lock_orphanedChild_keepsTheLockAndIsKilledOnLoss() throws Exception {
    Path pids = temp.resolve("orphan");
    String script = "echo $$ > \"$0\"; (trap '' TERM; sleep 600 & echo $! >> \"$0\")";
    FutureTask<Ended> locked = start("lock", "f", "--", "sh", "-c", script, pids.toString());
    awaitThat(() -> numbers(pids).size() == 2 && hasEnded(numbers(pids).getFirst()));
    assertThat(client.lock("f").tryAcquire(Duration.ofSeconds(1))).isEmpty();

    revoke("f");

    assertThat(locked.get(ServerProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS).code())
        .isEqualTo(3);
    awaitThat(() -> hasEnded(numbers(pids).getLast()));
  }

  /** A process that has ended, but is not reaped, has no command. */
  private static boolean hasEnded(long pid) {
    return ProcessHandle.of(pid).flatMap(left -> left.info().command()).isEmpty();
  }

  @Test
  void elect_leadershipLost_runsTheCommandAgain() throws Exception {
    Path seen = temp.resolve("terms");
    String script =
        "[ -s \"$0\" ] && last=exit; echo $VARVE_FENCING_TOKEN >> \"$0\"; $last; exec sleep 600";
    FutureTask<Ended> leader = start("elect", "d", "--", "sh", "-c", script, seen.toString());
    awaitThat(() -> numbers(seen).size() == 1);

    revoke("d");

    assertThat(leader.get(ServerProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS).code()).isZero();
    assertThat(numbers(seen)).hasSize(2).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void elect_serverDown_waitsForTheServer(@TempDir Path other) throws Exception {
    int port = FreePorts.find(1).getFirst();
    Path log = other.resolve("elect.log");
    List<String> command = new ArrayList<>(ServerProcess.commandWithoutCache(List.of()));
    command.addAll(
        List.of("elect", "g", "--url", "http://127.0.0.1:" + port, "--", "sh", "-c", "exit 42"));
    Process process = new ProcessBuilder(command).redirectError(log.toFile()).start();
    try {
      awaitThat(() -> Files.readString(log).contains("Waiting for the server."));
      try (var _ =
          ServerProcess.start(other, "late", List.of("-Xmx256m"), "--server.port=" + port)) {
        assertThat(process.waitFor(ServerProcess.PATIENCE)).isTrue();
      }
      assertThat(process.exitValue()).isEqualTo(42);
      assertThat(Files.readString(log)).containsOnlyOnce("Waiting");
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void lock_sigterm_isReleasedAfterTheCommandExits() throws Exception {
    Path steps = temp.resolve("steps");
    String script =
        """
        trap 'echo 2 >> "$0"; while [ -e "$0" ]; do sleep 0.1; done; exit' TERM
        echo 1 > "$0"; sleep 600 & wait
        """;
    List<String> command = new ArrayList<>(ServerProcess.commandWithoutCache(List.of()));
    command.addAll(List.of("lock", "e", "--url", url, "--ttl", "10m", "--kill-after", "10m"));
    command.addAll(List.of("--", "sh", "-c", script, steps.toString()));
    Process process = new ProcessBuilder(command).start();
    try {
      awaitThat(() -> numbers(steps).size() == 1);
      process.toHandle().destroy();
      awaitThat(() -> numbers(steps).size() == 2);
      assertThat(client.lock("e").holder()).isPresent();

      Files.delete(steps);

      assertThat(process.waitFor(ServerProcess.PATIENCE)).isTrue();
      assertThat(process.exitValue()).isEqualTo(143);
      assertThat(client.lock("e").holder()).isEmpty();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  /** The children are an orphan in another session, and a child without the environment. */
  @ParameterizedTest
  @ValueSource(strings = {"lock", "elect"})
  @EnabledOnOs(OS.LINUX)
  void sigkill_endsTheCommandAndItsChildren_whileTheLockIsHeld(String verb) throws Exception {
    Path pids = temp.resolve("killed-" + verb);
    String script =
        """
        trap '' TERM HUP; read -r word; [ "$word" = input ] || exit
        (setsid sleep 600 & echo $! >> "$0")
        env -i sleep 600 & echo $! >> "$0"
        echo $$ >> "$0"; wait
        """;
    List<String> command = new ArrayList<>(ServerProcess.commandWithoutCache(List.of()));
    command.addAll(List.of(verb, "killed/" + verb, "--url", url, "--ttl", "10m"));
    command.addAll(List.of("--", "sh", "-c", script, pids.toString()));
    Path input = Files.writeString(temp.resolve("input"), "input\n");
    Process process = new ProcessBuilder(command).redirectInput(input.toFile()).start();
    try {
      awaitThat(() -> numbers(pids).size() == 3);

      process.destroyForcibly();

      awaitThat(() -> numbers(pids).stream().allMatch(LockCommandsIT::hasEnded));
      assertThat(client.lock("killed/" + verb).holder()).isPresent();
    } finally {
      process.destroyForcibly();
      numbers(pids).forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
    }
  }

  @Test
  void member_clusterOfOne_listsTheNodeAndRefusesAnUnknownId() {
    assertThat(shell.run("member").out())
        .matches("ID +STATE +ADDRESS +HTTP\nn1 +LEADER +127.0.0.1:\\d+ +\\S+\n");
    assertThat(shell.run("member", "rm", "n9", "--yes").err())
        .contains("no member with this id")
        .doesNotContain("y/N");
  }

  private FutureTask<Ended> start(String... arguments) {
    FutureTask<Ended> task = new FutureTask<>(() -> shell.run(arguments));
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private static void awaitThat(Callable<Boolean> condition) {
    await().atMost(ServerProcess.PATIENCE).until(condition);
  }

  private static List<Long> numbers(Path file) throws IOException {
    return Files.exists(file)
        ? Files.readAllLines(file).stream().map(Long::valueOf).toList()
        : List.of();
  }

  private void revoke(String lock) {
    String token = Long.toString(client.lock(lock).holder().orElseThrow().token());
    assertThat(shell.run("lock", lock, "--revoke", token).code()).isZero();
    assertThat(shell.run("lock", lock, "--revoke", token).code())
        .as("the second time")
        .isEqualTo(1);
  }
}
