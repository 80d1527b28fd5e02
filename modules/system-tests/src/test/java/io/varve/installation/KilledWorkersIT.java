package io.varve.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.aging.Account;
import io.varve.client.ConditionalTransaction;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.queue.VarveQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs two worker processes on the shared installation while workers, nodes and a dependency fail.
 */
@Tag("system")
@Timeout(1200)
final class KilledWorkersIT {
  private static final Logger LOG = LoggerFactory.getLogger(KilledWorkersIT.class);
  private static final String QUEUE = "pay/orders-to-ship";
  private static final int JOBS = 10_000;
  private static final Duration OUTAGE = Duration.ofSeconds(10);
  private static final Duration PATIENCE = ServerProcess.PATIENCE.multipliedBy(4);

  private final Installation installation;
  private final VarveClient varve;
  private final VarveQueue queue;
  private final List<Process> workers = new ArrayList<>();
  private final Path temp;

  KilledWorkersIT(@TempDir Path temp) throws IOException {
    this.temp = temp;
    this.installation = Installation.start(Files.createDirectory(temp.resolve("installation")));
    this.varve = installation.client(Account.PAY);
    this.queue = varve.queue(QUEUE);
  }

  @AfterEach
  void stop() throws InterruptedException {
    varve.close();
    for (Process worker : workers) {
      worker.destroyForcibly().waitFor();
    }
    installation.close();
  }

  @Test
  void writesOfEachJob_areAppliedOnce_andNoJobIsADeadLetter() throws Exception {
    startWorker();
    startWorker();
    fill();
    long startNanos = System.nanoTime();

    killWorker(0, 1_000);
    killLeader(2_500);
    awaitShipped(4_000);
    Files.createFile(temp.resolve("outage"));
    Thread.sleep(OUTAGE); // the fault itself
    Files.delete(temp.resolve("outage"));
    killWorker(1, 5_500);
    killLeader(6_500);
    killAllNodesAndWorker(2, 8_000);
    await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).until(() -> queue.size() == 0);

    LOG.info(
        "{} jobs in {} s, with {} failed attempts; {} deliveries met an outage of Varve",
        JOBS,
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos),
        logged("has failed in attempt"),
        logged("without using up an attempt"));
    assertThat(queue.deadLetters(10)).isEmpty();
    assertThat(varve.scan(VarveScan.prefix("pay/shipped/")).map(VarveEntry::text))
        .hasSize(JOBS)
        .containsOnly("1");
    assertThat(varve.get("pay/total", Integer.class)).contains(JOBS / 10);
    assertThat(logged("has failed in attempt"))
        .isPositive()
        .as("only the dependency uses up attempts")
        .isEqualTo(loggedFailuresOfTheDependency());
    await().atMost(PATIENCE).until(() -> varve.queues(QUEUE).isEmpty());
    workers.getLast().destroy();
    assertThat(workers.getLast().waitFor(PATIENCE)).isTrue();
  }

  private void fill() {
    for (int first = 0; first < JOBS; first += 1_000) {
      varve.run(
          ConditionalTransaction.of(
              IntStream.range(first, first + 1_000)
                  .mapToObj(number -> queue.addition(varve.toJson(Map.of("number", number))))
                  .toArray(VarveOperation[]::new)));
    }
  }

  private void startWorker() throws IOException {
    workers.add(
        StarterApplication.start(
            "WorkerApplication",
            installation,
            log(workers.size()),
            "--outage=" + temp.resolve("outage")));
  }

  private Path log(int worker) {
    return temp.resolve("worker-" + worker + ".log");
  }

  private void killWorker(int worker, int afterJobs) throws Exception {
    awaitShipped(afterJobs);
    assertThat(workers.get(worker).isAlive()).isTrue();
    workers.get(worker).destroyForcibly().waitFor();
    startWorker();
  }

  private void killLeader(int afterJobs) throws Exception {
    awaitShipped(afterJobs);
    String leader = installation.leader();
    installation.node(leader).kill();
    installation.launch(leader);
  }

  /** The next worker starts while no node runs. */
  private void killAllNodesAndWorker(int worker, int afterJobs) throws Exception {
    awaitShipped(afterJobs);
    for (String id : Installation.NODES) {
      installation.node(id).kill();
    }
    workers.get(worker).destroyForcibly().waitFor();
    startWorker();
    await()
        .atMost(PATIENCE)
        .until(() -> Files.readString(log(workers.size() - 1)).contains("Cannot take jobs"));
    for (String id : Installation.NODES) {
      installation.launch(id);
    }
    installation.awaitReady();
  }

  private void awaitShipped(int jobs) {
    await()
        .failFast(
            "a worker has ended by itself",
            () -> workers.stream().filter(Process::isAlive).count() < 2)
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> varve.count(VarveScan.prefix("pay/shipped/")) >= jobs);
  }

  /** Counts the lines in the logs of all workers that have this text. */
  private long logged(String text) throws IOException {
    return logs().lines().filter(line -> line.contains(text)).count();
  }

  /** The first failure of a kind has its exception in a later line. */
  private long loggedFailuresOfTheDependency() throws IOException {
    return Pattern.compile("after a delay[.:]\\s+java.io.IOException: The warehouse")
        .matcher(logs())
        .results()
        .count();
  }

  private String logs() throws IOException {
    StringBuilder all = new StringBuilder();
    for (int worker = 0; worker < workers.size(); worker++) {
      all.append(Files.readString(log(worker)));
    }
    return all.toString();
  }
}
