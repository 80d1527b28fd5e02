package io.varve.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LONG;
import static org.awaitility.Awaitility.await;

import io.varve.web.Api;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Three containers lose nothing that was acknowledged, whatever a container engine does to them.
 * {@code ClusterFaultsIT} kills leaders, and {@link ContainerCrashIT} kills a container.
 */
@ContainerTest
@Timeout(600)
final class ClusterContainerIT {
  private static final Logger log = LoggerFactory.getLogger(ClusterContainerIT.class);

  private final ContainerCluster cluster = new ContainerCluster();

  @BeforeEach
  void start() {
    cluster.start();
  }

  @AfterEach
  void removeWhatWasMade() {
    cluster.close();
  }

  @Test
  void faultsAndUpgrade_loseNothing() throws Exception {
    try (PersistentWriters writers = new PersistentWriters(cluster::uris)) {
      pauseLeader(writers);
      cutOffLeader(writers);
      slowLeaderDown(writers);
      upgrade(writers);
      Map<String, String> written = writers.end();
      log.info("{}", writers.summary());
      assertAllHave(written);
    }
  }

  private void pauseLeader(PersistentWriters writers) {
    writers.awaitSome();
    String victim = cluster.awaitLeader();
    cluster.node(victim).pause();
    log.info("{} stands still, {} leads", victim, cluster.awaitLeaderOtherThan(victim));
    writers.awaitSome();
    cluster.node(victim).resume();
    cluster.awaitWhole();
  }

  private void cutOffLeader(PersistentWriters writers) {
    writers.awaitSome();
    String victim = cluster.awaitLeader();
    cluster.cutOff(victim);
    log.info("{} is cut off, {} leads", victim, cluster.awaitLeaderOtherThan(victim));
    writers.awaitSome();
    cluster.connect(victim);
    cluster.awaitWhole();
  }

  private void slowLeaderDown(PersistentWriters writers) throws IOException {
    Optional<SlowNetwork> slow = cluster.slowDown(cluster.awaitLeader());
    if (slow.isPresent()) {
      try (SlowNetwork _ = slow.get()) {
        writers.awaitSome();
      }
      cluster.awaitWhole();
    }
  }

  /** As {@code docs/operate/cluster.md} has it: one node after the other. */
  private void upgrade(PersistentWriters writers) {
    String next = VarveImage.ofNextVersion();
    writers.awaitSome();
    for (String id : cluster.ids()) {
      cluster.replace(id, next);
      cluster.node(id).awaitReady();
      assertThat(cluster.node(id).version()).isEqualTo(VarveImage.NEXT_VERSION);
      writers.awaitSome();
    }
    cluster.awaitWhole();
  }

  /** Each node must have all of {@code written} once, and be at the same revision. */
  private void assertAllHave(Map<String, String> written) {
    Map<String, String> expected = new HashMap<>(written);
    expected.putAll(PersistentWriters.counters(written.keySet()));
    long atLeast = revision(cluster.awaitLeader());
    // Without a writer the revision still rises: the leader logs how far its cluster may prune.
    await()
        .atMost(HardenedContainer.PATIENCE)
        .untilAsserted(
            () ->
                assertThat(cluster.ids().stream().map(this::revision).distinct())
                    .singleElement(LONG)
                    .isGreaterThanOrEqualTo(atLeast));
    for (String id : cluster.ids()) {
      assertThat(entries(cluster.node(id).api())).as(id).isEqualTo(new TreeMap<>(expected));
    }
  }

  private long revision(String id) {
    return cluster.node(id).api().get("/v1/status").json().get("revision").asLong();
  }

  /** All that this node has. */
  private static Map<String, String> entries(Api api) {
    Map<String, String> entries = new TreeMap<>();
    Api.Response response =
        api.get("/v1/entries?prefix=&consistency=local", "Accept", "application/x-ndjson");
    assertThat(response.body()).contains("{\"done\":true,");
    for (String line : response.body().lines().toList()) {
      JsonNode entry = JsonMapper.shared().readTree(line);
      if (entry.has("key")) {
        entries.put(entry.get("key").asString(), entry.get("value").asString());
      }
    }
    return entries;
  }
}
