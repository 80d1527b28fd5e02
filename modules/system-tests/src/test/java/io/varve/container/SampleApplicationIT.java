package io.varve.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.client.Scan;
import io.varve.client.VarveClient;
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
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringBootVersion;
import tools.jackson.databind.JsonNode;

/** Builds {@code samples/accounts} on Java 17, with its tests against the image, and runs it. */
@ContainerTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SampleApplicationIT {
  private static final Logger log = LoggerFactory.getLogger(SampleApplicationIT.class);
  private static final Path SOURCES = Path.of("samples/accounts");
  private static final Path GUIDE = Path.of("docs/use/spring.md");
  private static final int THREADS = 16;
  private static final int ACCOUNTS = 4;
  private static final int KILLS = 2;
  private static final int TRANSFERS_BETWEEN_KILLS = Integer.getInteger("varve.transfers", 50);
  private static final long BALANCE = 1_000_000;

  private final int serverPort = FreePorts.find(1).getFirst();
  private final int samplePort = FreePorts.find(1).getFirst();
  private final HttpClient http = HttpClient.newHttpClient();
  private final VarveClient varve =
      VarveClient.connect(URI.create("http://127.0.0.1:" + serverPort));
  private final List<AutoCloseable> processes = new ArrayList<>();
  private final Map<String, Transfer> acknowledged = new ConcurrentHashMap<>();
  private final AtomicInteger repeatedRequests = new AtomicInteger();
  private final Path directory;
  private final UserProject project;
  private final String buildOutput;
  private ServerProcess server;

  private record Transfer(String from, String to, long amount) {}

  SampleApplicationIT(@TempDir Path directory) throws Exception {
    this.directory = directory;
    project = new UserProject(SOURCES, directory, UnaryOperator.identity());
    buildOutput =
        project.maven(
            "package", "-Dvarve.image=" + VarveImage.name(), "-DargLine=-XX:TieredStopAtLevel=1");
    server = launchServer();
  }

  private ServerProcess launchServer() throws IOException {
    String name = "server-" + processes.size();
    ServerProcess launched =
        ServerProcess.launch(directory, name, List.of("-Xmx256m"), "--server.port=" + serverPort);
    processes.add(launched);
    return launched;
  }

  @BeforeAll
  void startSample() throws IOException {
    server.awaitStarted();
    varve.put("config/accounts/accounts/max-amount", "99");
    Process sample =
        project.start(
            directory.resolve("sample.log"),
            List.of(
                project.java(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                "target/accounts-1.jar",
                "--server.address=127.0.0.1",
                "--server.port=" + samplePort,
                "--varve.client.url=http://127.0.0.1:" + serverPort));
    processes.add(() -> sample.destroyForcibly().waitFor());
    await()
        .atMost(ServerProcess.PATIENCE)
        .failFast(() -> assertThat(sample.isAlive()).as(sampleLog()).isTrue())
        .until(() -> sampleLog().contains("Started AccountsApplication"));
  }

  private String sampleLog() throws IOException {
    return Files.readString(directory.resolve("sample.log"));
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
  void sample_passesItsTests_andRunsOnJava17() throws IOException {
    assertThat(buildOutput).contains("Tests run: 3, Failures: 0, Errors: 0, Skipped: 0");
    assertThat(sampleLog())
        .contains("using Java 17", "Spring Boot ::", "(v" + SpringBootVersion.getVersion());
  }

  @Test
  void importedSetting_applies() throws Exception {
    assertThat(put("/transfers/large", new Transfer("a", "b", 100)).body())
        .contains("between 1 and 99");
  }

  @Test
  void guide_quotesTheSample() throws IOException {
    StringBuilder sources = new StringBuilder();
    for (Path file : UserProject.files(SOURCES)) {
      sources.append(words(Files.readString(file)));
    }
    assertThat(blocks("java|xml|yaml"))
        .hasSize(8)
        .allSatisfy(block -> assertThat(sources).contains(words(block)));
  }

  @Test
  void guide_hasRequestsThatWork() throws Exception {
    String script =
        blocks("sh").getLast().replace("localhost:8081", "--silent 127.0.0.1:" + samplePort);
    assertThat(project.run(ServerProcess.PATIENCE, List.of("sh", "-e", "-c", script)))
        .isEqualTo("{\"owner\":\"Grace\",\"balance\":30}");
  }

  private static List<String> blocks(String languages) throws IOException {
    return Pattern.compile("(?s)```(?:" + languages + ")\n(.*?)```")
        .matcher(Files.readString(GUIDE))
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  private static String words(String text) {
    return text.replaceAll("\\s+", " ").strip();
  }

  @Test
  void transfers_acrossTwoKills_keepTheSum_andNeverFailForAConflict() throws Exception {
    for (int i = 0; i < ACCOUNTS; i++) {
      var opened = put("/accounts/load-" + i, Map.of("owner", "Ada", "balance", BALANCE));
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
      for (int attempt = 1; !isAcknowledged(put("/transfers/" + id, transfer)); attempt++) {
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
    assertThat(varve.count(Scan.prefix("transfers/load-"))).isEqualTo(acknowledged.size());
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

  private HttpResponse<String> put(String path, Object body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + samplePort + path))
            .header("Content-Type", "application/json")
            .timeout(Duration.ofMinutes(3))
            .PUT(HttpRequest.BodyPublishers.ofString(varve.jsonMapper().writeValueAsString(body)))
            .build();
    return http.send(request, HttpResponse.BodyHandlers.ofString());
  }
}
