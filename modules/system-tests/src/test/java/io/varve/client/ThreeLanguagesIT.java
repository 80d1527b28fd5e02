package io.varve.client;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.aging.Account;
import io.varve.client.history.KeyVersion;
import io.varve.client.queue.VarveQueue;
import io.varve.client.report.VarveReport;
import io.varve.installation.Installation;
import io.varve.libraries.UserProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.FileSystemUtils;

/** The example service runs in three languages on the shared installation, with a team's token. */
@Tag("system")
final class ThreeLanguagesIT {
  private static final Logger LOG = LoggerFactory.getLogger(ThreeLanguagesIT.class);
  private static final Path EXAMPLES = Path.of("docs/examples/service");
  private static final Duration PATIENCE = Duration.ofMinutes(10);
  private static final int JOBS = 10_000;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final List<Process> services = new ArrayList<>();

  @AfterEach
  void stopServices() {
    services.forEach(Process::destroyForcibly);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Service.java", "service.py", "service.ts"})
  void service_hasAtMost30LinesAfterItsImports(String file) throws IOException {
    assertThat(
            Files.readAllLines(EXAMPLES.resolve(file)).stream()
                .dropWhile(line -> line.matches("(package|import) .*|")))
        .hasSizeLessThanOrEqualTo(30);
  }

  @Test
  void services_shareTheJobsAndTheLock_whileTheLeaderIsKilled() throws Exception {
    UserProject java = buildJavaService();
    try (Installation installation =
            Installation.start(Files.createDirectory(directory.resolve("varve")));
        VarveClient client = installation.client(Account.PAY)) {
      client.put("pay/billing/fee", "3");
      startServices(installation, java);
      awaitReports(client, VarveReport.State.APPLIED);
      VarveQueue orders = client.queue("pay/orders");
      for (int first = 0; first < JOBS; first += 1_000) {
        client.run(
            ConditionalTransaction.of(
                IntStream.range(first, first + 1_000)
                    .mapToObj(order -> orders.addition(VarveValue.text("" + order)))
                    .toArray(VarveOperation[]::new)));
      }

      awaitWhileAlive(() -> orders.size() < JOBS * 2 / 3);
      installation.node(installation.leader()).kill();
      long revisionAtKill = client.put("pay/billing/fee", "0").revision();
      assertThat(orders.size()).isPositive();
      awaitReports(client, VarveReport.State.REJECTED);
      awaitWhileAlive(() -> orders.size() == 0);

      assertThat(orders.status().deadLetters()).isZero();
      checkFees(client.scan(VarveScan.prefix("pay/fees/")).toList());
      checkLock(client.history(VarveKey.of("pay/reports"), 1_000).versions(), revisionAtKill);
    }
  }

  private UserProject buildJavaService() throws Exception {
    Path home = directory.resolve("java");
    var project = new UserProject(Path.of("samples/accounts"), home, text -> text);
    FileSystemUtils.deleteRecursively(home.resolve("src"));
    Path sources = Files.createDirectories(home.resolve("src/main/java/example"));
    Files.copy(EXAMPLES.resolve("Service.java"), sources.resolve("Service.java"));
    var _ = project.maven("package");
    return project;
  }

  private void startServices(Installation installation, UserProject java) throws IOException {
    String authority = installation.authority("proxy").toString();
    Map<String, String> variables =
        Map.of(
            "VARVE_URL",
            installation.url().toString(),
            "VARVE_TOKEN",
            Account.PAY.token(),
            "VARVE_CACERT",
            authority,
            "NODE_EXTRA_CA_CERTS",
            authority);
    start(ClientProject.PYTHON, "exec python \"$ROOT/" + EXAMPLES + "/service.py\"", variables);
    start(
        ClientProject.TYPESCRIPT,
        "cp \"$ROOT/" + EXAMPLES + "/service.ts\" .; exec node service.ts",
        variables);
    services.add(
        java.start(
            directory.resolve("JAVA.log"),
            List.of(
                java.java(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx128m",
                "-jar",
                "target/accounts-1.jar",
                "--spring.main.web-application-type=none",
                "--spring.config.import=varve:pay/billing/",
                "--varve.client.url=" + installation.url(),
                "--varve.client.token=" + Account.PAY.token(),
                "--varve.client.ssl-bundle=varve",
                "--spring.ssl.bundle.pem.varve.truststore.certificate=" + authority)));
  }

  private void start(ClientProject project, String script, Map<String, String> variables)
      throws IOException {
    ProcessBuilder shell = project.installed().shell(script, variables).redirectErrorStream(true);
    services.add(shell.redirectOutput(directory.resolve(project + ".log").toFile()).start());
  }

  private void awaitReports(VarveClient client, VarveReport.State state) {
    awaitWhileAlive(
        () ->
            client.reports().list(VarveScan.prefix("pay/billing/")).reports().stream()
                    .filter(each -> each.report().state() == state)
                    .count()
                == services.size());
  }

  private void awaitWhileAlive(Callable<Boolean> condition) {
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(500))
        .failFast(
            "See the logs in " + directory, () -> !services.stream().allMatch(Process::isAlive))
        .until(condition);
  }

  /** A job adds the fee to the key {@code pay/fees/ORDER/LANGUAGE}. */
  private static void checkFees(List<VarveEntry> fees) {
    assertThat(fees).extracting(VarveEntry::text).hasSize(JOBS).containsOnly("3");
    assertThat(fees.stream().map(fee -> fee.key().text().split("/", -1)[2]).distinct())
        .hasSize(JOBS);
    Map<String, Long> shares =
        fees.stream().collect(groupingBy(fee -> fee.key().text().split("/", -1)[3], counting()));
    LOG.info("Jobs: {}", shares);
    assertThat(shares).containsOnlyKeys("java", "python", "typescript");
  }

  /** Each holder reads the counter and writes the next number, without a transaction. */
  private static void checkLock(List<KeyVersion> newestFirst, long revisionAtKill) {
    LOG.info("Holders of the lock: {}", newestFirst.size());
    assertThat(newestFirst.reversed())
        .extracting(version -> Integer.valueOf(version.value().orElseThrow().text()))
        .isEqualTo(IntStream.rangeClosed(1, newestFirst.size()).boxed().toList());
    assertThat(newestFirst)
        .filteredOn(version -> version.revision() > revisionAtKill)
        .extracting(KeyVersion::message)
        .containsOnly("java", "python", "typescript");
  }
}
