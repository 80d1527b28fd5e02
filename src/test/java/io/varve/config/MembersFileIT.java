package io.varve.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.FreePorts;
import io.varve.VarveApplication;
import io.varve.cluster.ClusterNode;
import io.varve.process.SigtermHandler;
import io.varve.web.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Servers whose settings never change, as in a StatefulSet: the members file decides the rest. */
@Tag("system")
final class MembersFileIT {
  private static final int SIZE = 3;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path temp;

  private final List<Integer> ports = FreePorts.find(2 * SIZE);
  private final List<ConfigurableApplicationContext> started = new ArrayList<>();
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
    started.add(application.run(Stream.concat(settings, Stream.of(more)).toArray(String[]::new)));
    return started.getLast();
  }

  private void awaitValue(int node) {
    Api api = new Api(ports.get(node));
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(api.get("/v1/kv/key").body()).isEqualTo("value"));
  }

  private static void awaitMembers(ConfigurableApplicationContext node, int count) {
    await()
        .atMost(PATIENCE)
        .until(() -> node.getBean(ClusterNode.class).status().members().size() == count);
  }

  @Test
  void singleStore_becomesACluster_andASingleStoreAgain() throws Exception {
    list(1);
    var single = start(0);
    assertThat(new Api(ports.get(0)).put("/v1/kv/key", "value").status()).isEqualTo(201);

    await().atMost(PATIENCE).until(() -> Files.exists(temp.resolve("n0/STANDALONE")));
    list(3);
    single.close();
    assertThat(start(0).getBeanNamesForType(ClusterNode.class))
        .as("a restart before the others run")
        .isEmpty();
    var second = start(1);
    assertThat(exitCode).as("it serves until all nodes respond").isNotDone();
    var third = start(2);
    assertThat(exitCode).succeedsWithin(PATIENCE).isEqualTo(RestartAsCluster.EXIT_CODE);
    var first = start(0);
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
    assertThat(start(0).getBeanNamesForType(ClusterNode.class)).isEmpty();
    awaitValue(0);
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
