package io.varve.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.client.ConditionalTransaction;
import io.varve.client.Scan;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveOperation;
import io.varve.client.VarveQueue;
import io.varve.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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

/** Two workers in processes of their own, while they, the server and a dependency fail. */
@Tag("system")
@Timeout(1200)
final class KilledWorkersIT {
  private static final Logger LOG = LoggerFactory.getLogger(KilledWorkersIT.class);
  private static final int JOBS = 10_000;
  private static final Duration OUTAGE = Duration.ofSeconds(10);
  private static final Duration PATIENCE = ServerProcess.PATIENCE.multipliedBy(4);

  private final int port = FreePorts.find(1).getFirst();
  private final URI uri = URI.create("http://127.0.0.1:" + port);
  private final VarveClient varve = VarveClient.connect(uri);
  private final VarveQueue queue = varve.queue(WorkerApplication.QUEUE);
  private final List<ServerProcess> servers = new ArrayList<>();
  private final List<Process> workers = new ArrayList<>();
  private final Path temp;

  KilledWorkersIT(@TempDir Path temp) {
    this.temp = temp;
  }

  @AfterEach
  void stop() throws InterruptedException {
    varve.close();
    for (Process worker : workers) {
      worker.destroyForcibly().waitFor();
    }
    servers.forEach(ServerProcess::close);
  }

  @Test
  void writesOfEachJob_areThereOnce_andNoJobIsADeadLetter() throws Exception {
    startWorker();
    await().atMost(PATIENCE).until(() -> logged("Cannot take jobs") > 0);
    startServer();
    startWorker();
    fill();
    long startNanos = System.nanoTime();

    killWorker(0, 1_000);
    killServer(2_500);
    awaitShipped(4_000);
    Files.createFile(temp.resolve("outage"));
    Thread.sleep(OUTAGE); // the fault itself
    Files.delete(temp.resolve("outage"));
    killWorker(1, 5_500);
    killServer(7_000);
    killWorker(2, 8_000);
    await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).until(() -> queue.size() == 0);

    LOG.info(
        "{} jobs in {} s, with {} failed attempts; {} deliveries met an outage of Varve",
        JOBS,
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos),
        logged("has failed in attempt"),
        logged("without using up an attempt"));
    assertThat(queue.deadLetters(10)).isEmpty();
    assertThat(varve.scan(Scan.prefix("shipped/")).map(VarveEntry::text))
        .hasSize(JOBS)
        .containsOnly("1");
    assertThat(varve.get("total", Integer.class)).contains(JOBS / 10);
    assertThat(logged("has failed in attempt"))
        .isPositive()
        .as("only the dependency uses up attempts")
        .isEqualTo(loggedFailuresOfTheDependency());
    await().atMost(PATIENCE).until(() -> varve.queues("").isEmpty());
    workers.getLast().destroy();
    assertThat(workers.getLast().waitFor(PATIENCE)).isTrue();
  }

  private void fill() {
    for (int first = 0; first < JOBS; first += 1_000) {
      varve.run(
          ConditionalTransaction.of(
              IntStream.range(first, first + 1_000)
                  .mapToObj(
                      number -> queue.addition(varve.toJson(new WorkerApplication.Order(number))))
                  .toArray(VarveOperation[]::new)));
    }
  }

  private void startServer() throws IOException {
    servers.add(
        ServerProcess.start(
            temp, "server-" + servers.size(), List.of("-Xmx256m"), "--server.port=" + port));
  }

  private void startWorker() throws IOException {
    workers.add(
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                WorkerApplication.class.getName(),
                "--varve.client.url=" + uri,
                "--outage=" + temp.resolve("outage"))
            .redirectErrorStream(true)
            .redirectOutput(log(workers.size()).toFile())
            .start());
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

  private void killServer(int afterJobs) throws Exception {
    awaitShipped(afterJobs);
    servers.getLast().kill();
    startServer();
  }

  private void awaitShipped(int jobs) {
    await()
        .failFast(
            "a worker has ended by itself",
            () -> workers.stream().filter(Process::isAlive).count() < 2)
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> varve.count(Scan.prefix("shipped/")) >= jobs);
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
