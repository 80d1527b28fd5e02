package io.varve.kubernetes;

import static io.varve.kubernetes.Kubernetes.PATIENCE;
import static io.varve.kubernetes.Namespace.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The API server and its three Varve nodes, under writes, watches and faults while the scenarios
 * run. The leader of the store is killed and cut off in turn.
 */
final class ControlPlane implements AutoCloseable {
  private static final Duration BETWEEN_FAULTS = Duration.ofSeconds(45);
  private static final Duration BETWEEN_WRITES = Duration.ofMillis(500);
  private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
  private static final List<String> NODES = List.of("10.251.0.11", "10.251.0.12", "10.251.0.13");

  private final Consumer<String> measurements;
  private final List<Informer> informers =
      Stream.of("pods", "configmaps", "secrets", "persistentvolumeclaims")
          .map(Informer::new)
          .toList();
  private final String prefix = "write-" + Instant.now().getEpochSecond() + "-";
  private final CountDownLatch calm = new CountDownLatch(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private final List<CompletableFuture<Void>> disturbances = new ArrayList<>();
  private final List<CompletableFuture<Void>> watches = new ArrayList<>();

  private final AtomicInteger faults = new AtomicInteger();

  // Only the writing thread uses these until it has ended.
  private final Set<String> written = new HashSet<>();
  private int writes;
  private int repeatedWrites;
  private Duration longestWait = Duration.ZERO;

  /** Starts the informers, the writes and the faults. */
  ControlPlane(Consumer<String> measurements) {
    this.measurements = measurements;
    informers.forEach(informer -> watches.add(repeat(informer::follow, Duration.ZERO, closed)));
    disturbances.add(repeat(this::writeThree, BETWEEN_WRITES, calm));
    disturbances.add(repeat(this::breakLeader, BETWEEN_FAULTS, calm));
  }

  private static CompletableFuture<Void> repeat(Runnable step, Duration pause, CountDownLatch end) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            while (!end.await(pause.toMillis(), MILLISECONDS)) {
              step.run();
            }
          } catch (InterruptedException e) {
            throw new IllegalStateException("Interrupted between two steps", e);
          }
        },
        Thread.ofPlatform().daemon()::start);
  }

  private void breakLeader() {
    String fault = faults.get() % 2 == 0 ? "kill" : "cut";
    withoutOtherFault(
        () -> measurements.accept(Kubernetes.script("store", fault).finish(PATIENCE)));
    await().until(() -> Kubernetes.script("store", "ready").succeeds());
    faults.incrementAndGet();
  }

  /** Runs {@code steps} once no fault is in force, and begins none until they have ended. */
  synchronized void withoutOtherFault(Runnable steps) {
    steps.run();
  }

  /** A repeated request finds what an earlier attempt has done, hence 409 and 404. */
  private void writeThree() {
    String name = prefix + writes;
    boolean stays = writes % 2 == 0;
    write("POST", "", "{\"metadata\":{\"name\":\"" + name + "\"}}", Set.of("201", "409"));
    write("PATCH", "/" + name, "{\"data\":{\"step\":\"1\"}}", Set.of("200"));
    if (stays) {
      write("PATCH", "/" + name, "{\"data\":{\"step\":\"2\"}}", Set.of("200"));
      written.add("default/" + name);
    } else {
      write("DELETE", "/" + name, "{}", Set.of("200", "404"));
    }
  }

  private void write(String method, String path, String body, Set<String> done) {
    long begin = System.nanoTime();
    List<String> statuses = new ArrayList<>();
    await()
        .pollInterval(BETWEEN_WRITES)
        .until(
            () -> {
              statuses.add(send(method, path, body));
              return !statuses.getLast().matches("5..|429");
            });
    assertThat(statuses.getLast()).as("%s %s: %s", method, path, statuses).isIn(done);
    if (statuses.size() > 1) {
      repeatedWrites++;
    } else {
      assertThat(statuses.getLast()).as("%s %s", method, path).startsWith("2");
    }
    writes++;
    Duration wait = Duration.ofNanos(System.nanoTime() - begin);
    longestWait = wait.compareTo(longestWait) > 0 ? wait : longestWait;
  }

  /** Returns the status of the response. */
  private static String send(String method, String path, String body) {
    String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    String[] request = {
      "api",
      CONFIG_MAPS + path,
      "-X" + method,
      "-HContent-Type: " + type,
      "-d" + body,
      "-o/dev/null",
      "-w%{http_code}"
    };
    return Kubernetes.script(request).finish(PATIENCE);
  }

  /**
   * Ends the faults and the writes, after at least one fault of each kind. Then demands that the
   * informers, the API server and each node of the store agree, and have all acknowledged writes.
   */
  void assertConsistent() {
    await()
        .until(
            () -> faults.get() >= 2 || disturbances.stream().anyMatch(CompletableFuture::isDone));
    calm.countDown();
    disturbances.forEach(CompletableFuture::join);
    measurements.accept(
        "%s faults; %s writes of ConfigMaps, %s repeated; the longest wait is %s ms"
            .formatted(faults, writes, repeatedWrites, longestWait.toMillis()));
    for (Informer informer : informers) {
      await()
          .failFast(() -> watches.forEach(watch -> watch.getNow(null)))
          .untilAsserted(() -> assertAllAgree(informer));
      measurements.accept(informer.summary());
    }
    assertThat(stored(NODES.getFirst(), "configmaps").keySet())
        .filteredOn(name -> name.startsWith("default/" + prefix))
        .containsExactlyInAnyOrderElementsOf(written);
    assertCachesPassedTheirChecks();
  }

  private static void assertAllAgree(Informer informer) {
    Map<String, Long> cache = informer.cache();
    assertThat(informer.list("")).as("a consistent list").isEqualTo(cache);
    assertThat(informer.list("?resourceVersion=0")).as("the watch cache").isEqualTo(cache);
    for (String node : NODES) {
      assertThat(stored(node, informer.resource())).as("the store of %s", node).isEqualTo(cache);
    }
  }

  /** Returns the revision of each object in the node's own store. No list bypasses the cache. */
  private static Map<String, Long> stored(String node, String resource) {
    String keys = "/registry/" + resource + "/";
    String etcdctl =
        """
        cd target/kubernetes/state
        etcdctl --endpoints %s:2379 --cacert store-ca.crt --cert store-client.crt --key store-client.key \
          --command-timeout 1m get --prefix %s --keys-only --consistency s --write-out json
        """
            .formatted(node, keys);
    String json = Kubernetes.script("run", "bash", "-e", "-c", etcdctl).finish(PATIENCE);
    Map<String, Long> revisions = new HashMap<>();
    for (JsonNode entry : JsonMapper.shared().readTree(json).path("kvs")) {
      String key = new String(Base64.getDecoder().decode(entry.path("key").asString()), UTF_8);
      revisions.put(key.substring(keys.length()), entry.path("mod_revision").asLong());
    }
    return revisions;
  }

  /** Every five minutes, the API server compares the cache of each resource with the store. */
  private void assertCachesPassedTheirChecks() {
    Map<String, Long> checks = new HashMap<>();
    Kubernetes.script("api", "/metrics", "--fail")
        .finish(PATIENCE)
        .lines()
        .filter(line -> line.startsWith("apiserver_storage_consistency_checks_total"))
        .map(line -> line.replaceFirst(".*status=\"(\\w+)\".* ", "$1 ").split(" ", -1))
        .forEach(count -> checks.merge(count[0], Long.parseLong(count[1]), Long::sum));
    measurements.accept("the API server's own checks of its caches: " + checks);
    assertThat(checks).doesNotContainKey("failure");
  }

  /** Returns once no fault is in force. */
  @Override
  public void close() {
    calm.countDown();
    closed.countDown();
    disturbances.forEach(work -> work.exceptionally(_ -> null).join());
  }
}
