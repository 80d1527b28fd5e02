package io.varve.installation;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingLong;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.aging.Account;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveScan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a change listener in two processes while the active process and the leader are killed. */
@Tag("system")
@Timeout(900)
final class KilledProjectionIT {
  private static final Logger LOG = LoggerFactory.getLogger(KilledProjectionIT.class);
  private static final String NAME = "pay/listeners/revenue";
  private static final Duration PATIENCE = ServerProcess.PATIENCE.multipliedBy(2);

  private final Installation installation;
  private final VarveClient varve;
  private final List<Process> applications = new ArrayList<>();
  private final AtomicBoolean isDone = new AtomicBoolean();
  private final Path temp;

  record Order(String shop, long amount) {}

  KilledProjectionIT(@TempDir Path temp) throws IOException {
    this.temp = temp;
    this.installation = Installation.start(Files.createDirectory(temp.resolve("installation")));
    this.varve = installation.client(Account.PAY);
  }

  @AfterEach
  void stop() throws InterruptedException {
    isDone.set(true);
    varve.close();
    for (Process application : applications) {
      application.destroyForcibly().waitFor();
    }
    installation.close();
  }

  @Test
  void projection_equalsItsSource_withoutARebuild() throws Exception {
    startApplication();
    startApplication();
    await().atMost(PATIENCE).until(() -> position() > 0);
    var writers =
        IntStream.range(0, 4)
            .mapToObj(
                seed -> CompletableFuture.runAsync(() -> write(seed), Thread::startVirtualThread))
            .toList();

    awaitCommits(20);
    killActiveApplication();
    awaitCommits(20);
    killLeader();
    awaitCommits(20);
    installation.awaitReady();
    killActiveApplication();
    killLeader();
    awaitCommits(20);
    isDone.set(true);
    writers.forEach(CompletableFuture::join);

    await().atMost(PATIENCE).untilAsserted(() -> assertThat(projection()).isEqualTo(source()));
    assertThat(source()).hasSize(5);
    StringBuilder logs = new StringBuilder();
    for (int i = 0; i < applications.size(); i++) {
      logs.append(Files.readString(log(i)));
    }
    assertThat(logs).as("a rebuild would hide a wrong sum").containsOnlyOnce("Rebuilding");
    LOG.info("The projection is {} at revision {}", projection(), position());
  }

  private void write(int seed) {
    var random = new SplittableRandom(seed);
    while (!isDone.get()) {
      String key = "pay/orders/" + random.nextInt(500);
      try {
        if (random.nextInt(5) == 0) {
          varve.delete(key);
        } else {
          varve.putJson(key, new Order("" + random.nextInt(5), random.nextInt(1, 1_000)));
        }
      } catch (VarveException e) {
        LOG.info("A write has failed, or its outcome is unknown: {}", e.code());
      }
    }
  }

  private Map<String, Long> source() {
    return varve
        .scan(VarveScan.prefix("pay/orders/"))
        .map(entry -> varve.fromJson(entry.value(), Order.class))
        .collect(groupingBy(order -> "pay/revenue/" + order.shop(), summingLong(Order::amount)));
  }

  private Map<String, Long> projection() {
    return varve
        .scan(VarveScan.prefix("pay/revenue/"))
        .collect(toMap(entry -> entry.key().text(), entry -> Long.parseLong(entry.text())));
  }

  /** The revision of the listener's last commit. */
  private long position() {
    return varve.get(NAME).map(VarveEntry::revision).orElse(0L);
  }

  /** Waits until the listener has made a number of further commits. */
  private void awaitCommits(int commits) {
    Set<Long> seen = new HashSet<>();
    await()
        .atMost(PATIENCE)
        .ignoreException(VarveException.class)
        .until(() -> seen.add(position()) && seen.size() > commits);
  }

  private void startApplication() throws IOException {
    applications.add(StarterApplication.start("Revenue", installation, log(applications.size())));
  }

  private Path log(int application) {
    return temp.resolve("application-" + application + ".log");
  }

  private void killActiveApplication() throws Exception {
    String owner =
        await()
            .atMost(PATIENCE)
            .until(varve.lock(NAME)::holder, Optional::isPresent)
            .orElseThrow()
            .owner();
    applications.stream()
        .filter(application -> owner.endsWith(" pid " + application.pid()))
        .findAny()
        .orElseThrow()
        .destroyForcibly()
        .waitFor();
    startApplication();
  }

  private void killLeader() throws Exception {
    String leader = installation.leader();
    installation.node(leader).kill();
    installation.launch(leader);
  }
}
