package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.Secret;
import io.varve.ServerProcess;
import io.varve.client.VarveClient;
import io.varve.client.queue.QueueConsumer;
import io.varve.testing.FreePorts;
import io.varve.web.Api;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Erases a value on real servers, and searches their files and their responses for it. */
@Tag("system")
@NullMarked
final class EraseIT {
  private final Secret secret = Secret.random();
  private final List<Integer> ports = FreePorts.find(6);
  private final Map<Integer, ServerProcess> nodes = new HashMap<>();
  private final Path directory;

  EraseIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
    this.directory = directory;
  }

  @AfterEach
  void stop() {
    nodes.values().forEach(ServerProcess::close);
  }

  private void launch(int node, String... settings) throws IOException {
    String[] all =
        Stream.concat(Stream.of("--server.port=" + ports.get(node)), Stream.of(settings))
            .toArray(String[]::new);
    nodes.put(
        node,
        ServerProcess.launch(
            Files.createDirectories(home(node)), "n" + node, List.of("-Xmx256m"), all));
  }

  private void launchMember(int node) throws IOException {
    String members =
        IntStream.range(0, 3)
            .mapToObj(i -> "n%s=127.0.0.1:%s/%s".formatted(i, ports.get(3 + i), ports.get(i)))
            .collect(Collectors.joining(","));
    launch(
        node,
        "--varve.cluster.enabled=true",
        "--varve.cluster.node-id=n" + node,
        "--varve.cluster.members=" + members);
  }

  private Path home(int node) {
    return directory.resolve("n" + node);
  }

  private ServerProcess node(int node) {
    return Objects.requireNonNull(nodes.get(node));
  }

  private Api api(int node) {
    return new Api(ports.get(node));
  }

  private CommandLineRunner.Ended run(int node, String command) {
    var shell =
        new CommandLineRunner(
            Map.of(
                "VARVE_URL", "http://127.0.0.1:" + ports.get(node), "HOME", directory.toString()),
            false);
    return shell.run(command.split(" ", -1));
  }

  /** Runs a transaction whose stored response has the value of {@code key}. */
  private Api.Response readOnce(int node, String key) {
    return api(node)
        .send(
            "POST",
            "/v1/txn",
            "{\"success\":[{\"get\":{\"key\":\"%s\"}},{\"put\":{\"key\":\"reads\",\"value\":\"1\"}}]}"
                .formatted(key),
            "Content-Type",
            "application/json",
            "Idempotency-Key",
            key);
  }

  /** Returns the revision of the secret. */
  private long leak(int node) {
    assertThat(api(node).put("/v1/kv/secrets/stripe", "older").status()).isEqualTo(201);
    assertThat(api(node).put("/v1/kv/other", "harmless").status()).isEqualTo(201);
    long revision = api(node).put("/v1/kv/secrets/stripe", secret.text()).revision();
    assertThat(readOnce(node, "secrets/stripe").body()).contains(secret.text());
    assertThat(readOnce(node, "other").body()).contains("harmless");
    api(node).flush();
    return revision;
  }

  private void awaitDone(int node) {
    await()
        .atMost(ServerProcess.PATIENCE)
        .untilAsserted(
            () ->
                assertThat(run(node, "erasures").out())
                    .contains("state: done")
                    .doesNotContain("pending"));
  }

  private void assertGone(int node, long leaked) throws IOException {
    assertThat(secret.filesIn(home(node))).isEmpty();
    Api api = api(node);
    assertThat(api.get("/v1/kv/secrets/stripe?revision=" + leaked).status()).isEqualTo(410);
    assertThat(api.get("/v1/revisions/" + leaked + "/changes").status()).isEqualTo(410);
    assertThat(api.get("/v1/history?key=secrets/stripe").body())
        .doesNotContain(secret.text(), "older");
    assertThat(api.get("/v1/watch?prefix=secrets/&after=" + (leaked - 1)).status()).isEqualTo(410);
    assertThat(readOnce(node, "secrets/stripe").body()).contains("RESPONSE_EXPIRED");
    assertThat(readOnce(node, "other").body()).contains("harmless");
    assertThat(api.get("/v1/kv/other?revision=" + leaked).body()).isEqualTo("harmless");
  }

  @Test
  void erase_singleNodeKilled_namesItsBlockersAndFinishes() throws Exception {
    String backup = "--varve.backup.url=file:" + directory.resolve("backup");
    launch(0, backup);
    node(0).awaitStarted();
    long leaked = leak(0);
    String hold = api(0).post("/v1/admin/holds", "{\"ttl\":\"PT1H\"}").json().path("id").asString();
    String checkpoint = api(0).post("/v1/admin/checkpoints", "").json().path("id").asString();
    assertThat(api(0).put("/v1/kv/secrets/stripe", "rotated").status()).isEqualTo(200);

    CommandLineRunner.Ended pending = run(0, "erase secrets/stripe --yes");

    assertThat(pending.code()).isEqualTo(3);
    assertThat(pending.out())
        .contains("state: pending", "varve hold rm " + hold, "varve checkpoint rm " + checkpoint);
    assertThat(run(0, "hold rm " + hold).code()).isZero();
    node(0).kill();
    launch(0, backup);
    node(0).awaitStarted();
    await()
        .atMost(ServerProcess.PATIENCE)
        .until(
            () ->
                secret.filesIn(home(0)).stream()
                    .allMatch(file -> file.toString().contains(checkpoint)));
    // The checkpoint is named once the restarted node has checked its own files.
    await()
        .atMost(ServerProcess.PATIENCE)
        .untilAsserted(
            () -> assertThat(run(0, "erasures").out()).contains("state: pending", checkpoint));
    assertThat(run(0, "checkpoint rm " + checkpoint).code()).isZero();
    CommandLineRunner.Ended backedUp = run(0, "erase secrets/stripe --yes");
    assertThat(backedUp.out()).contains("state: pending", "until about", "keep-age=0s");
    assertThat(backedUp.err()).contains("No node has the data any more");
    node(0).kill();
    launch(0, backup, "--varve.backup.keep-age=0s", "--varve.backup.log-interval=200ms");
    node(0).awaitStarted();
    awaitDone(0);
    assertThat(secret.filesIn(directory.resolve("backup"))).isEmpty();
    assertGone(0, leaked);
    assertThat(run(0, "get secrets/stripe").out()).isEqualTo("rotated");
    assertThat(run(0, "backup verify file:" + directory.resolve("backup")).code()).isZero();
  }

  @Test
  void erase_expiredValueAndAbandonedScan_finishesAndKeepsOtherCommitsRevertible()
      throws Exception {
    launch(0, "--override.JobIntervals.expire=1d", "--override.WebLimits.pageLease=1h");
    node(0).awaitStarted();
    long limited = api(0).put("/v1/kv/config/limit", "500").revision();
    long mistake = api(0).put("/v1/kv/config/limit", "0").revision();
    assertThat(api(0).put("/v1/kv/secrets/stripe", secret.text(), "Varve-Expires", "PT2S").status())
        .isEqualTo(201);
    assertThat(api(0).get("/v1/entries?limit=1").body()).contains("nextPageToken");
    await().until(() -> api(0).get("/v1/kv/secrets/stripe").status() == 404);

    assertThat(run(0, "erase secrets/stripe --yes").code()).isZero();

    assertThat(secret.filesIn(home(0))).isEmpty();
    CommandLineRunner.Ended shown = run(0, "show " + mistake);
    assertThat(shown.out()).contains("+ config/limit\t0");
    assertThat(shown.err()).isEmpty();
    assertThat(run(0, "revert --commit " + mistake).out()).contains("revertedTo: " + limited);
  }

  @Test
  void erase_queue_coversWaitingJobsOnlyWithAll() throws Exception {
    launch(0);
    node(0).awaitStarted();
    Secret waiting = Secret.random();
    try (VarveClient client =
            VarveClient.connect(URI.create("http://127.0.0.1:" + ports.getFirst()));
        QueueConsumer consumer = client.queue("team/mail").consumer()) {
      assertThat(run(0, "queue add team/mail " + secret.text() + " " + waiting.text()).code())
          .isZero();
      assertThat(run(0, "queue add other harmless").code()).isZero();
      api(0).flush();
      assertThat(consumer.take().acknowledge()).isTrue();

      // A finished job has no row that the erasure could count.
      assertThat(run(0, "erase --prefix team/ --yes").err())
          .contains("still cleared of pruned values and finished jobs");
      assertThat(secret.filesIn(home(0))).isEmpty();
      assertThat(waiting.filesIn(home(0))).isNotEmpty();

      assertThat(run(0, "erase --prefix team/ --all --yes").code()).isZero();
      assertThat(waiting.filesIn(home(0))).isEmpty();
      assertThat(client.queues("")).containsOnlyKeys("other");
    }
  }

  @Test
  void erase_nodeDownAndLeaderKilled_waitsAndFinishes() throws Exception {
    for (int node = 0; node < 3; node++) {
      launchMember(node);
    }
    nodes.values().forEach(ServerProcess::awaitStarted);
    node(0).awaitLeader();
    long leaked = leak(0);
    for (int node = 0; node < 3; node++) {
      assertThat(api(node).get("/v1/kv/secrets/stripe").body()).isEqualTo(secret.text());
      assertThat(secret.filesIn(home(node))).hasSizeGreaterThan(1);
    }
    node(2).kill();

    assertThat(run(1, "erase --prefix secrets/ --all --yes --wait 0s").code()).isEqualTo(3);
    await()
        .atMost(ServerProcess.PATIENCE)
        .untilAsserted(
            () ->
                assertThat(run(0, "erasures").out().lines().skip(1))
                    .singleElement()
                    .asString()
                    .contains("Node n2"));
    assertThat(secret.filesIn(home(0))).isEmpty();
    assertThat(secret.filesIn(home(1))).isEmpty();
    launchMember(2);
    awaitDone(0);
    for (int node = 0; node < 3; node++) {
      assertGone(node, leaked);
    }

    assertSecondErasureOutlastsAKill();
  }

  private void assertSecondErasureOutlastsAKill() throws Exception {
    Secret second = Secret.random();
    assertThat(api(0).put("/v1/kv/secrets/stripe", second.text()).status()).isEqualTo(201);
    int leader =
        Integer.parseInt(api(0).get("/v1/cluster").json().path("leader").asString().substring(1));
    assertThat(
            api(leader)
                .post("/v1/admin/erase", "{\"key\":\"secrets/stripe\",\"all\":true}")
                .status())
        .isEqualTo(202);
    node(leader).kill();
    launchMember(leader);
    node(leader).awaitStarted();
    awaitDone(leader);
    assertThat(api(0).post("/v1/admin/cluster/compare", "").json().path("ok").asBoolean()).isTrue();
    assertThat(second.filesIn(directory)).isEmpty();
  }
}
