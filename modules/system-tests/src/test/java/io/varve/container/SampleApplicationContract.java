package io.varve.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.client.VarveClient;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.history.KeyVersion;
import io.varve.etcd.compatibility.Program;
import io.varve.libraries.UserProject;
import io.varve.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Builds {@code samples/accounts} on Java 17, with its tests against the test server and the image,
 * and runs two instances of it: one on Java 17, and one on Java 21.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class SampleApplicationContract {
  private static final Logger log = LoggerFactory.getLogger(SampleApplicationContract.class);
  private static final Path SOURCES = Path.of("samples/accounts");
  private static final int THREADS = 16;
  private static final int ACCOUNTS = 4;
  private static final int KILLS = 2;
  private static final int TRANSFERS_BETWEEN_KILLS = Integer.getInteger("varve.transfers", 50);
  private static final long BALANCE = 1_000_000;

  private final int serverPort = FreePorts.find(1).getFirst();
  private final int samplePort = FreePorts.find(1).getFirst();
  private final int secondPort = FreePorts.find(1).getFirst();
  private final HttpClient http = HttpClient.newHttpClient();
  private final VarveClient varve =
      VarveClient.connect(URI.create("http://127.0.0.1:" + serverPort));
  private final List<AutoCloseable> processes = new ArrayList<>();
  private final Map<String, Transfer> acknowledged = new ConcurrentHashMap<>();
  private final AtomicInteger repeatedRequests = new AtomicInteger();
  private final Path directory;
  private final UserProject project;
  private final String buildOutput;
  private final String jar;
  private final String bootVersion;
  private ServerProcess server;

  private record Transfer(String from, String to, long amount) {}

  SampleApplicationContract(Path directory, String pom, String jar, String bootVersion)
      throws Exception {
    this.jar = jar;
    this.bootVersion = bootVersion;
    this.directory = directory;
    project = new UserProject(SOURCES, directory, UnaryOperator.identity());
    buildOutput =
        project.maven(
            "--file",
            pom,
            "package",
            "-Dvarve.image=" + VarveImage.name(),
            "-Dvarve.test.java-home=" + System.getProperty("java.home"),
            "-DargLine=-XX:TieredStopAtLevel=1");
  }

  private ServerProcess launchServer() throws IOException {
    String name = "server-" + processes.size();
    ServerProcess launched =
        ServerProcess.launch(directory, name, List.of("-Xmx256m"), "--server.port=" + serverPort);
    processes.add(launched);
    return launched;
  }

  /** The first instance starts while Varve is down, and the second one while it is up. */
  @BeforeAll
  void startSamples() throws IOException {
    startSample(project.java(), samplePort);
    server = launchServer().awaitStarted();
    varve.put("config/accounts/accounts/max-amount", "99");
    startSample(Program.find("target/jdk21/lib/jvm/bin/java", "java21"), secondPort);
    awaitMaxAmount(99);
  }

  private void startSample(String java, int port) throws IOException {
    Process sample =
        project.start(
            directory.resolve(port + ".log"),
            List.of(
                java,
                "-XX:TieredStopAtLevel=1",
                "-jar",
                jar,
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--audit.cron=* * * * * *",
                "--management.endpoint.health.show-components=always",
                "--varve.client.url=http://127.0.0.1:" + serverPort));
    processes.add(() -> sample.destroyForcibly().waitFor());
    await()
        .atMost(ServerProcess.PATIENCE)
        .failFast(() -> assertThat(sample.isAlive()).as(logOf(port)).isTrue())
        .until(() -> logOf(port).contains("Started AccountsApplication"));
  }

  private String logOf(int port) throws IOException {
    return Files.readString(directory.resolve(port + ".log"));
  }

  @AfterAll
  void stop() throws Exception {
    varve.close();
    for (AutoCloseable process : processes) {
      process.close();
    }
    http.close();
  }

  @Test
  void sample_passesItsTests_andRunsOnJava17And21() throws Exception {
    assertThat(buildOutput).contains("Tests run: 6, Failures: 0, Errors: 0, Skipped: 0");
    assertThat(logOf(samplePort)).contains("using Java 17", "Spring Boot ::", "(v" + bootVersion);
    assertThat(logOf(secondPort)).contains("using Java 21");
    assertThat(get(samplePort, "/actuator/health")).contains("\"varve\":{\"status\":\"UP\"");
  }

  @Test
  void optionalImport_withoutVarve_startsAndLogsTheOutage() throws IOException {
    assertThat(logOf(samplePort)).contains("gets them when Varve is available again");
    assertThat(logOf(secondPort)).contains("Imported [varve:config/accounts/]");
  }

  @Test
  void badRelease_reachesBothServices_andSoDoesItsRevert() throws Exception {
    for (int round = 1; round <= 3; round++) {
      long good = varve.put("config/accounts/fee/percent", Integer.toString(round)).revision();
      awaitFee(round);
      varve
          .withMessage("Release 42")
          .batch(
              VarveOperation.put("config/accounts/accounts/max-amount", "1"),
              VarveOperation.put("config/accounts/fee/fixed", "700"),
              VarveOperation.put("config/accounts/fee/percent", "70"));
      awaitFee(770);
      awaitMaxAmount(1);

      Process revert =
          startCli("revert", "--prefix", "config/accounts/", "--revision", Long.toString(good));
      awaitFee(round);
      awaitMaxAmount(99);
      Instant seen = Instant.now();
      assertThat(revert.waitFor()).isZero();

      KeyVersion reverted = varve.history("config/accounts/fee/percent").versions().getFirst();
      log.info(
          "Both services had the old values {} ms after the revert",
          Duration.between(reverted.time(), seen).toMillis());
      awaitInBoth(
          port ->
              assertThat(info(port).required("revision").longValue())
                  .isGreaterThanOrEqualTo(reverted.revision()));
    }
  }

  @Test
  void invalidValue_isRejected_andADeletedKeyBringsTheDefaultBack() {
    varve.put("config/accounts/accounts/max-amount", "0");
    awaitInBoth(
        port ->
            assertThat(info(port).path("rejectedBecause").asString(""))
                .contains("accounts.max-amount", "greater than or equal to 1"));
    awaitMaxAmount(99);
    varve.delete("config/accounts/accounts/max-amount");
    awaitMaxAmount(1000);
    varve.put("config/accounts/accounts/max-amount", "99");
    awaitMaxAmount(99);
  }

  /** Both instances try every second, and the lock is held for at least five minutes. */
  @Test
  @Order(0) // before those five minutes can have passed
  void scheduledJob_runsOnOneInstance_andKeepsItsLock() throws IOException {
    awaitInBoth(
        _ -> assertThat(logOf(samplePort) + logOf(secondPort)).contains("The audit has run."));
    assertThat(logOf(samplePort) + logOf(secondPort)).containsOnlyOnce("The audit has run.");
    assertThat(varve.lock("locks/hourly-audit").holder()).isPresent();
  }

  private Process startCli(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(ServerProcess.commandWithoutCache(List.of()));
    command.addAll(List.of(arguments));
    ProcessBuilder cli = new ProcessBuilder(command).redirectErrorStream(true);
    cli.environment().put("VARVE_URL", "http://127.0.0.1:" + serverPort);
    return cli.redirectOutput(directory.resolve("cli.log").toFile()).start();
  }

  private void awaitFee(long expected) {
    awaitInBoth(
        port -> assertThat(get(port, "/fee?amount=100")).isEqualTo(Long.toString(expected)));
  }

  private void awaitMaxAmount(long expected) {
    Transfer tooLarge = new Transfer("a", "b", BALANCE);
    awaitInBoth(
        port ->
            assertThat(put(port, "/transfers/large", tooLarge).body())
                .contains("between 1 and " + expected + "."));
  }

  private void awaitInBoth(ThrowingConsumer<Integer> assertion) {
    await()
        .atMost(ServerProcess.PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .untilAsserted(() -> List.of(samplePort, secondPort).forEach(assertion));
  }

  private JsonNode info(int port) throws IOException, InterruptedException {
    return varve
        .jsonMapper()
        .readTree(get(port, "/actuator/info"))
        .requiredAt("/varve/configuration");
  }

  private String get(int port, String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(ServerProcess.PATIENCE)
            .build();
    return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }

  @Test
  void guide_hasRequestsThatWork() throws Exception {
    String script =
        SpringGuidesTest.blocks("sh").stream()
            .filter(block -> block.contains("/transfers/1"))
            .findFirst()
            .orElseThrow()
            .replace("localhost:8081", "--silent 127.0.0.1:" + samplePort);
    assertThat(project.run(ServerProcess.PATIENCE, List.of("sh", "-e", "-c", script)))
        .isEqualTo("{\"owner\":\"Grace\",\"balance\":30}");
  }

  @Test
  void transfers_acrossTwoKills_keepTheSum_andNeverFailForAConflict() throws Exception {
    for (int i = 0; i < ACCOUNTS; i++) {
      var opened =
          put(samplePort, "/accounts/load-" + i, Map.of("owner", "Ada", "balance", BALANCE));
      assertThat(opened.statusCode()).isEqualTo(200);
    }
    AtomicBoolean isDone = new AtomicBoolean();
    List<Future<?>> senders = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
      try {
        for (int i = 0; i < THREADS; i++) {
          int seed = i;
          senders.add(threads.submit(() -> sendUntil(isDone, seed)));
        }
        for (int kill = 0; kill < KILLS; kill++) {
          awaitTransfers(senders);
          server.kill();
          server = launchServer().awaitStarted();
        }
        awaitTransfers(senders);
      } finally {
        isDone.set(true);
      }
    }
    for (Future<?> sender : senders) {
      var _ = sender.get();
    }
    log.info("{} transfers; {} requests repeated", acknowledged.size(), repeatedRequests);
    assertBalancesFollowFromTheAcknowledgedTransfers();
  }

  private void awaitTransfers(List<Future<?>> senders) {
    int goal = acknowledged.size() + TRANSFERS_BETWEEN_KILLS;
    await()
        .atMost(Duration.ofMinutes(5))
        .until(() -> acknowledged.size() >= goal || senders.stream().anyMatch(Future::isDone));
  }

  /** Repeats a request only if the server was away for longer than the sample waits. */
  private boolean sendUntil(AtomicBoolean isDone, int seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; !isDone.get(); i++) {
      int from = random.nextInt(ACCOUNTS);
      int to = (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
      Transfer transfer = new Transfer("load-" + from, "load-" + to, random.nextInt(1, 100));
      String id = "load-" + seed + "-" + i;
      for (int attempt = 1;
          !isAcknowledged(put(samplePort, "/transfers/" + id, transfer));
          attempt++) {
        assertThat(attempt).as("requests for one transfer").isLessThan(100);
        repeatedRequests.incrementAndGet();
      }
      acknowledged.put(id, transfer);
    }
    return true;
  }

  private static boolean isAcknowledged(HttpResponse<String> response) {
    assertThat(response.body()).doesNotContain("CONFLICT");
    assertThat(response.statusCode()).as(response.body()).isIn(200, 503);
    return response.statusCode() == 200;
  }

  private void assertBalancesFollowFromTheAcknowledgedTransfers() {
    assertThat(varve.count(VarveScan.prefix("transfers/load-"))).isEqualTo(acknowledged.size());
    long sum = 0;
    for (int i = 0; i < ACCOUNTS; i++) {
      String account = "load-" + i;
      long expected = BALANCE;
      for (Transfer transfer : acknowledged.values()) {
        expected += transfer.to().equals(account) ? transfer.amount() : 0;
        expected -= transfer.from().equals(account) ? transfer.amount() : 0;
      }
      JsonNode stored = varve.get("accounts/" + account, JsonNode.class).orElseThrow();
      assertThat(stored.required("balance").longValue()).as(account).isEqualTo(expected);
      sum += stored.required("balance").longValue();
    }
    assertThat(sum).isEqualTo(ACCOUNTS * BALANCE);
  }

  private HttpResponse<String> put(int port, String path, Object body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .header("Content-Type", "application/json")
            .timeout(Duration.ofMinutes(3))
            .PUT(HttpRequest.BodyPublishers.ofString(varve.jsonMapper().writeValueAsString(body)))
            .build();
    return http.send(request, HttpResponse.BodyHandlers.ofString());
  }
}
