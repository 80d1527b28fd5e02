package io.varve.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.VarveApplication;
import io.varve.clock.StoreClock;
import io.varve.evm.rpc.TestRpc;
import io.varve.testing.FreePorts;
import io.varve.web.Api;
import io.varve.web.Api.Response;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

/** Tests every linearizable read on a follower and on a deposed leader. */
@Tag("system")
final class LinearizableReadsIT {
  private static final String FAILED_COMPARE =
      "{\"compare\":[{\"key\":\"x\",\"exists\":false}],\"success\":[{\"delete\":{\"key\":\"x\"}}]}";

  private static final Map<String, Function<Api, Response>> CALLS =
      Map.ofEntries(
          Map.entry("get", api -> api.get("/v1/kv/x")),
          Map.entry("head", api -> api.head("/v1/entries/x")),
          Map.entry("missing key", api -> api.get("/v1/kv/y")),
          Map.entry("scan", api -> api.get("/v1/entries?prefix=x")),
          Map.entry("count", api -> api.get("/v1/count?prefix=x")),
          Map.entry("diff", api -> api.get("/v1/diff?prefix=x&from=0")),
          Map.entry("log", api -> api.get("/v1/log?prefix=x")),
          Map.entry("timeline", api -> api.get("/v1/timeline?prefix=x")),
          Map.entry("usage", api -> api.get("/v1/usage?prefix=x")),
          Map.entry(
              "empty revert", api -> api.post("/v1/revert", "{\"prefix\":\"y\",\"revision\":0}")),
          Map.entry("history", api -> api.get("/v1/history?key=x")),
          Map.entry("reading txn", api -> api.txn("{\"success\":[{\"get\":{\"key\":\"x\"}}]}")),
          Map.entry("failed compare", api -> api.txn(FAILED_COMPARE)),
          Map.entry("failed condition", api -> api.put("/v1/kv/x", "1", "If-None-Match", "*")),
          Map.entry("empty pop", api -> api.post("/v1/pop", "{\"prefix\":\"jobs/\"}")),
          Map.entry("replay", api -> api.put("/v1/kv/once", "1", "Idempotency-Key", "once")),
          Map.entry("begin", api -> api.post("/v1/transactions", "{}")),
          Map.entry("holds", api -> api.get("/v1/admin/holds")));

  private static final String ETH_CALL =
      TestRpc.request("eth_call", "{'to':'" + TestRpc.BOB + "'}", "latest");

  private final List<Integer> ports = FreePorts.find(6);
  private final List<ConfigurableApplicationContext> nodes = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void stop() {
    nodes.forEach(ConfigurableApplicationContext::close);
  }

  @Test
  void linearizableReads_areServedOnlyByAnUpToDateNode() {
    startAll();
    assertThat(api(1).put("/v1/kv/x", "old").status()).isEqualTo(201);
    assertThat(api(0).put("/v1/kv/x2", "old").status()).isEqualTo(201);
    Map<String, Integer> statuses = new TreeMap<>(statuses(CALLS));
    assertThat(statuses.remove("/v1;a/kv/x")).as("a semicolon is refused").isEqualTo(400);
    assertThat(statuses).allSatisfy((_, status) -> assertThat(status).isIn(200, 201, 404, 412));
    followersRead_andShareTheirPageTokens();
    message_isForwarded_andReadOnAnotherNode();
    followersCompare_andForwardARevert();

    try (RaftFaults _ = RaftFaults.isolate("n0")) {
      RaftFaults.campaign(member(1));
      await()
          .atMost(ServerProcess.PATIENCE)
          .until(() -> member(1).isLeader() || member(2).isLeader());
      assertThat(api(member(1).isLeader() ? 1 : 2).put("/v1/kv/x", "new").status()).isEqualTo(200);

      Map<String, Function<Api, Response>> calls = new TreeMap<>(CALLS);
      calls.put("watch", api -> api.get("/v1/watch?key=x&snapshot=true"));
      assertThat(statuses(calls)).allSatisfy((_, status) -> assertThat(status).isEqualTo(503));
      assertThat(api(0).get("/v1/kv/x?consistency=local").body()).isEqualTo("old");
      assertThat(api(2).get("/v1/kv/x").body()).isEqualTo("new");
    }
  }

  @Test
  void restartedNode_withoutALeader_servesOnlyItsBackup() {
    startAll();
    long revision = api(0).put("/v1/kv/x", "old").revision();
    nodes.reversed().forEach(ConfigurableApplicationContext::close);
    nodes.clear();

    start(0);

    Map<String, Function<Api, Response>> calls = new TreeMap<>();
    for (String query :
        List.of("consistency=local", "atLeast=" + revision, "revision=" + revision)) {
      calls.put(query, api -> api.get("/v1/kv/x?" + query));
    }
    assertThat(statuses(calls)).allSatisfy((_, status) -> assertThat(status).isEqualTo(503));
    assertThat(api(0).get("/v1/admin/backup?consistency=local").status()).isEqualTo(200);
    assertThat(api(0).get("/livez").status()).isEqualTo(200);

    start(1);
    await()
        .atMost(ServerProcess.PATIENCE)
        .until(() -> api(0).get("/v1/kv/x?consistency=local").body().equals("old"));
  }

  @Test
  void followerWithAClockAhead_hidesNoKeyEarly() {
    startAll();
    long revision = api(0).put("/v1/kv/x", "old", "Varve-Expires", "PT30M").revision();
    nodes.removeLast().close();

    start(2, ClockAhead.class);
    await()
        .atMost(ServerProcess.PATIENCE)
        .until(() -> member(2).isReady() && member(2).isClockSkewed());

    assertThat(api(2).get("/v1/kv/x").body()).isEqualTo("old");
    assertThat(api(2).get("/v1/kv/x?atLeast=" + revision).body()).isEqualTo("old");
  }

  static final class ClockAhead {
    @Bean
    @Primary
    StoreClock clockAhead() {
      return new StoreClock(() -> Instant.now().plus(Duration.ofHours(1)), System::nanoTime);
    }
  }

  private void startAll() {
    IntStream.range(0, 3).forEach(this::start);
    await()
        .atMost(ServerProcess.PATIENCE)
        .until(() -> IntStream.range(0, 3).allMatch(node -> member(node).isReady()));
    assertThat(member(0).isLeader()).isTrue();
  }

  @Test
  void forwardedDataCalls_getTheLeadersResponses_withoutItsHttpPort() {
    startAll();
    assertThat(api(1).put("/v1/kv/x", "0123456789".repeat(100_000)).status()).isEqualTo(201);
    String transaction = api(1).post("/v1/transactions", "{}").json().get("id").asString();
    List<Function<Api, Response>> calls =
        List.of(
            api -> api.txn("{\"success\":[{\"get\":{\"key\":\"x\"}}]}"),
            api -> api.get("/v1/transactions/" + transaction + "/kv/x"),
            api -> api.put("/v1/kv/x", "1", "If-None-Match", "*"),
            api -> api.txn(FAILED_COMPARE));
    List<String> expected = calls.stream().map(call -> describe(call.apply(api(0)))).toList();

    requireNonNull(((WebServerApplicationContext) nodes.getFirst()).getWebServer()).stop();

    assertThat(calls.stream().map(call -> describe(call.apply(api(1))))).isEqualTo(expected);
  }

  private static String describe(Response response) {
    return response.status()
        + " "
        + Stream.of("Content-Type", "ETag", "Content-Security-Policy", "Cache-Control")
            .map(response::header)
            .toList()
        + response.body().replaceAll("evision\":\\d+", "");
  }

  private void message_isForwarded_andReadOnAnotherNode() {
    assertThat(api(1).put("/v1/kv/why", "1", "Varve-Message", "caf%C3%A9 100%25").status())
        .isEqualTo(201);
    assertThat(api(2).get("/v1/history?key=why").json().at("/versions/0/message").asString())
        .isEqualTo("café 100%");
  }

  /** A request that says it was forwarded is not forwarded again, so the follower has responded. */
  private void followersRead_andShareTheirPageTokens() {
    await()
        .atMost(ServerProcess.PATIENCE)
        .untilAsserted(
            () -> {
              Response page =
                  api(1).get("/v1/entries?prefix=x&limit=1", "Varve-Forwarded-By", "n9");
              assertThat(page.status()).isEqualTo(200);
              String next = "/v1/entries?pageToken=" + page.json().get("nextPageToken").asString();
              assertThat(api(2).get(next, "Varve-Forwarded-By", "n9").body()).contains("x2");
            });
  }

  private void followersCompare_andForwardARevert() {
    long good = api(0).put("/v1/kv/config/a", "good").revision();
    api(0).put("/v1/kv/config/a", "bad");
    api(0).put("/v1/kv/config/b", "bad");
    String[] notForwarded = {"Varve-Forwarded-By", "n9"};
    await()
        .atMost(ServerProcess.PATIENCE)
        .untilAsserted(
            () -> {
              Response page = api(1).get("/v1/diff?limit=1&from=" + good, notForwarded);
              assertThat(page.body()).contains("config/a");
              String next = "/v1/diff?pageToken=" + page.json().get("nextPageToken").asString();
              assertThat(api(2).get(next, notForwarded).body()).contains("config/b");
              assertThat(api(2).get("/v1/timeline?prefix=config/", notForwarded).body())
                  .startsWith("{\"commits\":3,");
            });

    String revert = "{\"prefix\":\"config/\",\"revision\":" + good + "}";
    assertThat(api(1).post("/v1/revert", revert).status()).isEqualTo(200);
    assertThat(api(2).get("/v1/diff?from=" + good).json().get("differences")).isEmpty();
  }

  /**
   * Sends all calls to the first node at once, since a node that is not current takes seconds to
   * say so.
   */
  private Map<String, Integer> statuses(Map<String, Function<Api, Response>> calls) {
    Map<String, CompletableFuture<Integer>> sent = new TreeMap<>();
    calls.forEach((name, call) -> sent.put(name, async(() -> call.apply(api(0)).status())));
    sent.put(
        "eth_call",
        async(() -> TestRpc.http("POST", ports.getFirst(), "/v1/evm/dev", ETH_CALL).statusCode()));
    for (String path : List.of("/%761/kv/x", "/v1;a/kv/x", "/v1/admin/%68olds")) {
      sent.put(path, async(() -> TestRpc.http("GET", ports.getFirst(), path, "").statusCode()));
    }
    return sent.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().join()));
  }

  private static CompletableFuture<Integer> async(Supplier<Integer> call) {
    return CompletableFuture.supplyAsync(call, Thread::startVirtualThread);
  }

  private ClusterNode member(int node) {
    return nodes.get(node).getBean(ClusterNode.class);
  }

  private Api api(int node) {
    return new Api(ports.get(node));
  }

  private void start(int node, Class<?>... sources) {
    String members =
        IntStream.range(0, 3)
            .mapToObj(i -> "n" + i + "=127.0.0.1:" + ports.get(3 + i) + "/" + ports.get(i))
            .collect(Collectors.joining(","));
    nodes.add(
        new SpringApplicationBuilder(VarveApplication.class)
            .sources(sources)
            .run(
                "--spring.profiles.active=evm-dev",
                "--varve.data-dir=" + directory.resolve("n" + node),
                "--server.port=" + ports.get(node),
                "--varve.cluster.enabled=true",
                "--varve.cluster.election-timeout=3s",
                "--varve.cluster.leader-lease=" + (node != 1),
                "--varve.cluster.node-id=n" + node,
                "--varve.cluster.members=" + members));
  }
}
