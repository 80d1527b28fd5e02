package io.varve.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.VarveApplication;
import io.varve.cluster.ClusterNode;
import io.varve.runtime.SigtermHandler;
import io.varve.testing.FreePorts;
import io.varve.web.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.FileSystemUtils;

/** Servers whose settings never change, as in a StatefulSet: the members file decides the rest. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("system")
final class MembersFileIT {
  private static final int SIZE = 3;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Settings that were left in place. They would fail the start if they were applied. */
  private static final String[] RESTORE_OF_NOTHING = {
    "--varve.restore=20270131T000000Z-r1", "--varve.restore-if-empty=true"
  };

  @TempDir private Path temp;

  private final List<Integer> ports = FreePorts.find(2 * SIZE);
  private final List<ConfigurableApplicationContext> started = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();

  @AfterEach
  void stop() {
    closeAtOnce(started);
  }

  /** Not on the common pool: Ratis needs that while the nodes wait for each other. */
  private static void closeAtOnce(List<ConfigurableApplicationContext> nodes) {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      nodes.forEach(node -> threads.execute(node::close));
    }
  }

  private void list(int size) throws IOException {
    List<String> lines =
        IntStream.range(0, size)
            .mapToObj(i -> "n%s=localhost:%s/%s".formatted(i, ports.get(SIZE + i), ports.get(i)))
            .toList();
    Path next = Files.write(temp.resolve("next"), lines);
    Files.move(next, temp.resolve("members"), StandardCopyOption.ATOMIC_MOVE);
  }

  private ConfigurableApplicationContext start(int node, String... more) {
    SpringApplication application = new SpringApplication(VarveApplication.class);
    application.addInitializers(context -> SigtermHandler.install(context, exitCode::complete));
    Stream<String> settings =
        Stream.of(
            "--varve.data-dir=" + temp.resolve("n" + node),
            "--server.port=" + ports.get(node),
            "--varve.cluster.node-id=n" + node,
            "--varve.cluster.members-file=" + temp.resolve("members"),
            "--varve.cluster.election-timeout=300ms",
            "--varve.cluster.stop-timeout=60s");
    var context = application.run(Stream.concat(settings, Stream.of(more)).toArray(String[]::new));
    started.add(context);
    return context;
  }

  private void awaitValue(int node) {
    Api api = new Api(ports.get(node));
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(api.get("/v1/kv/key").body()).isEqualTo("value"));
  }

  private static void awaitMembers(ConfigurableApplicationContext node, int count) {
    ClusterNode member = node.getBean(ClusterNode.class);
    await()
        .atMost(PATIENCE)
        .until(() -> member.status().members().size() == count && member.leader() != null);
  }

  @Test
  void singleStore_becomesACluster_andASingleStoreAgain() throws Exception {
    list(1);
    Files.createFile(temp.resolve("members.new-store"));
    var single = start(0);
    assertThat(new Api(ports.get(0)).put("/v1/kv/key", "value").status()).isEqualTo(201);

    await().atMost(PATIENCE).until(() -> Files.exists(temp.resolve("n0/STANDALONE")));
    list(3);
    single.close();
    assertThat(start(0, RESTORE_OF_NOTHING).getBeanNamesForType(ClusterNode.class))
        .as("a restart before the others run")
        .isEmpty();
    var second = start(1);
    assertThat(exitCode).as("it serves until all nodes respond").isNotDone();
    var third = start(2);
    assertThat(exitCode).succeedsWithin(PATIENCE).isEqualTo(RestartAsCluster.EXIT_CODE);
    var first = start(0, RESTORE_OF_NOTHING);
    awaitMembers(third, 3);
    awaitValue(2);

    // While its log has other members, the first node is no single store.
    first.close();
    list(1);
    first = start(0);
    awaitMembers(first, 3);
    closeAtOnce(List.of(second, third));
    awaitMembers(first, 1);
    awaitValue(0);

    first.close();
    assertThat(start(0, RESTORE_OF_NOTHING).getBeanNamesForType(ClusterNode.class)).isEmpty();
    awaitValue(0);
  }

  @Test
  void restoreIfEmpty_startsANewCluster_andNeverReplacesIt(CapturedOutput output) throws Exception {
    String[] settings = {
      "--varve.restore=" + checkpointOfValue(),
      "--varve.restore-if-empty=true",
      "--varve.checkpoint.dir=" + temp.resolve("checkpoints"),
      "--varve.mirrors.m.url=http://localhost:1",
      "--varve.mirrors.m.prefix=m/"
    };
    list(3);
    assertThatThrownBy(() -> start(0, settings[0])).hasStackTraceContaining("restore-if-empty");
    start(1, settings);
    var waiting =
        CompletableFuture.supplyAsync(() -> start(0, settings), Thread::startVirtualThread);
    await().atMost(PATIENCE).until(() -> output.getAll().contains("The start waits"));
    assertThat(temp.resolve("n0/db/CURRENT")).as("before all nodes respond").doesNotExist();
    var third = start(2, settings);
    var first = waiting.join();
    awaitMembers(third, 3);
    awaitValue(2);
    Api api = new Api(ports.get(1));
    String storeId = api.get("/v1/status").storeId();
    assertThat(api.get("/v1/kv/key?at=" + Instant.now()).body()).isEqualTo("value");
    await().atMost(PATIENCE).until(() -> api.put("/v1/kv/later", "kept").status() / 100 == 2);

    // The first node loses its disk, so another one leads.
    await().atMost(PATIENCE).until(() -> Files.notExists(temp.resolve("n0/raft/FORMING")));
    first.close();
    FileSystemUtils.deleteRecursively(temp.resolve("n0"));
    awaitMirror(api, "this store was restored");
    assertThat(api.get("/v1/admin/holds/" + storeId).status()).isEqualTo(200);
    assertThat(api.post("/v1/admin/mirrors/m/resume", "").status()).isEqualTo(204);
    first = start(0, settings);
    awaitMembers(first, 3);
    await()
        .atMost(PATIENCE)
        .until(() -> api.post("/v1/admin/cluster/transfer", "{\"to\":\"n0\"}").status() / 100 == 2);

    Api again = new Api(ports.get(0));
    assertThat(again.get("/v1/kv/later?consistency=local").body()).isEqualTo("kept");
    assertThat(again.get("/v1/status").storeId()).isEqualTo(storeId);
    assertThat(output.getAll()).containsOnlyOnce("Restored checkpoint");
    awaitMirror(again, "the server cannot be reached");
  }

  /** Makes a checkpoint of a single store, and deletes that store. */
  private String checkpointOfValue() throws IOException {
    list(1);
    Files.createFile(temp.resolve("members.new-store"));
    String id;
    try (var _ = start(0, "--varve.checkpoint.dir=" + temp.resolve("checkpoints"))) {
      Api api = new Api(ports.get(0));
      api.put("/v1/kv/key", "value");
      id = api.post("/v1/admin/checkpoints", "").json().get("id").asString();
    }
    FileSystemUtils.deleteRecursively(temp.resolve("n0"));
    return id;
  }

  private static void awaitMirror(Api node, String reason) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () ->
                assertThat(
                        node.get("/v1/admin/mirrors").json().at("/mirrors/0/reason").asString(""))
                    .contains(reason));
  }

  @Test
  void loneNodeWithAnEmptyDisk_createsAStoreOnlyOnce_andOnlyWhenAsked() throws IOException {
    list(1);
    assertThatThrownBy(() -> start(0)).hasStackTraceContaining("has no store");
    assertThatThrownBy(() -> start(0, RESTORE_OF_NOTHING)).hasStackTraceContaining("has no store");
    assertThat(temp.resolve("n0")).doesNotExist();

    Path marker = Files.createFile(temp.resolve("members.new-store"));
    try (var _ = start(0)) {
      await().atMost(PATIENCE).until(() -> Files.notExists(marker));
    }
    FileSystemUtils.deleteRecursively(temp.resolve("n0"));

    assertThatThrownBy(() -> start(0)).hasStackTraceContaining("has no store");
  }

  @Test
  void emptyNodeThatNeverReachedItsCluster_doesNotServeAlone() throws IOException {
    list(3);
    start(0).close();
    list(1);
    assertThatThrownBy(() -> start(0)).hasStackTraceContaining("still waiting to join");

    Files.createFile(temp.resolve("members.new-store"));
    assertThat(start(0).getBeanNamesForType(ClusterNode.class)).isEmpty();
  }

  @Test
  void nodeThatIsNotListed_refusesToStart_andCreatesNoStore() throws IOException {
    list(1);
    assertThatThrownBy(() -> start(1)).hasMessageContaining("lists only [n0]");
    assertThat(temp.resolve("n1")).doesNotExist();
  }

  @Test
  void fileThatIsMissingOrContradicted_isRefused() throws IOException {
    assertThatThrownBy(() -> start(0)).hasMessageContainingAll("members-file", "cannot be read");
    list(2);
    assertThatThrownBy(() -> start(0)).hasMessageContainingAll("members-file", "must be odd");
    list(3);
    assertThatThrownBy(() -> start(0, "--varve.cluster.enabled=false"))
        .hasMessageContaining("decides whether this is a cluster");
  }
}
