package io.varve.web.etcd;

import static io.varve.web.etcd.EtcdClient.bytes;
import static io.varve.web.etcd.EtcdClient.errorOf;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.client.RetryPolicy;
import io.varve.client.VarveClient;
import io.varve.etcd.api.DeleteRangeRequest;
import io.varve.etcd.api.HealthCheckRequest;
import io.varve.etcd.api.HealthCheckResponse;
import io.varve.etcd.api.HealthGrpc;
import io.varve.etcd.api.LockGrpc;
import io.varve.etcd.api.UnlockRequest;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.store.StoreManager;
import io.varve.web.Api;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What the etcd port serves beside the gRPC API, the framing of streams, and rate limits. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // start() sets the fields
final class EtcdPortIT {
  private static final String LARGE = "0123456789".repeat(10_000);

  private EtcdNode node;
  private EtcdClient etcd;
  private Api port;

  @BeforeAll
  void start(@TempDir Path directory) {
    node = new EtcdNode(directory);
    etcd = node.client();
    port = new Api(node.etcdPort());
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(ISO_8859_1));
  }

  @ParameterizedTest
  @CsvSource({
    "/version, 200, \"etcdserver\":\"3.6.0\"",
    "/health?exclude=NOSPACE&serializable=true, 200, \"health\":\"true\"",
    "/livez, 200, ok",
    "/readyz/linearizable_read, 200, ok",
    "/metrics, 501, /actuator/prometheus",
    "/v3/maintenance/snapshot, 501, varve backup",
    "/v2/keys, 501, v3",
    "/console, 404, Not Found"
  })
  void path_isServedOrNamesTheWayOfVarve(String path, int status, String text) {
    Api.Response response = port.get(path);

    assertThat(response.status()).isEqualTo(status);
    assertThat(response.body()).contains(text);
  }

  @Test
  void healthOfGrpc_isServing() {
    var health = HealthGrpc.newBlockingStub(etcd.channel());

    assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
        .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
  }

  @Test
  void gateway_takesLargeBodies_andNamesItsOwnPort() {
    String put =
        "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64("big"), base64(LARGE.repeat(10)));

    assertThat(port.post("/v3/kv/put", put).status()).isEqualTo(200);
    assertThat(port.post("/v3/kv/put", put.repeat(4)).body()).contains("request is too large");

    assertThat(etcd.get("big").getKvs(0).getValue().size()).isEqualTo(1_000_000);
    assertThat(port.post("/v3/cluster/member/list", "{}").body())
        .contains(":" + node.etcdPort() + "\"");
  }

  @Test
  void pageInABrowser_cannotWrite() {
    String put = "{\"key\":\"%s\"}".formatted(base64("page"));

    assertThat(port.send("POST", "/v3/kv/put", put, "Origin", "https://example.com").status())
        .isEqualTo(403);
    assertThat(etcd.get("page").getCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachMessageOfAStream_isOneChunk(boolean isOnEtcdPort) throws IOException {
    int number = isOnEtcdPort ? node.etcdPort() : node.httpPort();
    long lease = etcd.grant(600);
    long revision = etcd.put("chair/1", LARGE, lease);
    String watch =
        "{\"create_request\":{\"key\":\"%s\",\"start_revision\":%s}}"
            .formatted(base64("chair/1"), revision);

    assertThat(lastOfChunks(number, "watch", watch, 2).at("/result/events/0/kv/value").asString())
        .isEqualTo(base64(LARGE));
    assertThat(
            lastOfChunks(number, "election/observe", "{\"name\":\"" + base64("chair") + "\"}", 1)
                .at("/result/kv/value")
                .asString())
        .isEqualTo(base64(LARGE));
    assertThat(
            lastOfChunks(number, "lease/keepalive", ("{\"ID\":" + lease + "}").repeat(2), 2)
                .at("/result/TTL")
                .asString())
        .isEqualTo("600");
  }

  @Test
  void largeEvent_reachesMoreWatchersThanTheHeapOfRequestsHolds(@TempDir Path directory) {
    try (EtcdNode small =
            new EtcdNode(
                directory,
                "--varve.limits.value-bytes=1MB",
                "--override.WebLimits.requestBytes=2MB",
                "--override.WebLimits.resultBytes=2MB",
                "--override.WebLimits.pageBytes=1MB",
                "--override.WebLimits.bytesInFlight=12MB");
        var watchers = Executors.newVirtualThreadPerTaskExecutor()) {
      String watch =
          "{\"create_request\":{\"key\":\"%s\",\"start_revision\":%s}}"
              .formatted(base64("wide"), small.client().put("wide", LARGE.repeat(10)));

      var responses =
          IntStream.range(0, 20)
              .mapToObj(
                  _ -> watchers.submit(() -> lastOfChunks(small.etcdPort(), "watch", watch, 2)))
              .toList();

      assertThat(responses)
          .allSatisfy(response -> assertThat(response.get().at("/result/events")).hasSize(1));
    }
  }

  /** Reads so many chunks of a stream, each of which must be JSON, and returns the last. */
  private static JsonNode lastOfChunks(int port, String call, String body, int chunks)
      throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      String request =
          String.join(
              "\r\n",
              "POST http://localhost/v3/" + call + " HTTP/1.1",
              "Host: localhost",
              "Accept-Encoding: gzip",
              "Content-Length: " + body.length(),
              "",
              body);
      socket.getOutputStream().write(request.getBytes(ISO_8859_1));
      var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
      List<String> headers = in.lines().takeWhile(line -> !line.isEmpty()).toList();
      assertThat(String.join("\n", headers)).containsIgnoringCase("chunked").doesNotContain("gzip");
      String message = "";
      for (int i = 0; i < chunks; i++) {
        int length = Integer.parseInt(in.readLine(), 16);
        message = in.readLine();
        assertThat(message).hasSize(length - "\n".length());
        assertThat(in.readLine()).isEmpty();
      }
      return JsonMapper.shared().readTree(message);
    }
  }

  @Test
  void callerOverItsRate_keepsAndReleasesWhatItHolds(@TempDir Path directory) throws Exception {
    try (EtcdNode limited =
            new EtcdNode(directory, "--varve.limits.per-caller.bytes-per-second=16KB");
        var varve =
            VarveClient.builder(URI.create("http://127.0.0.1:" + limited.httpPort()))
                .retry(RetryPolicy.NONE)
                .build()) {
      EtcdClient client = limited.client();
      Api api = limited.api();
      long lease = client.grant(600);
      List.of("one", "two", "three").forEach(key -> client.put(key, "", lease));
      var _ = client.put("data", "");
      var lock = varve.lock("job").lease(Duration.ofMinutes(10)).acquire();
      var _ = api.put("/v1/kv/session", "", "Varve-Expires", "PT10M");
      assertThat(api.put("/v1/kv/debt", LARGE.repeat(80)).status()).isEqualTo(201);
      var delete = DeleteRangeRequest.newBuilder();

      assertThat(errorOf(() -> client.kv().deleteRange(delete.setKey(bytes("data")).build())))
          .contains("too many requests");
      assertThat(api.txn("{\"success\":[{\"put\":{\"key\":\"a\",\"value\":\"\"}}]}").status())
          .isEqualTo(429);

      assertThat(client.keepAlive(lease)).isEqualTo(600);
      assertThat(client.kv().deleteRange(delete.setKey(bytes("one")).build()).getDeleted()).isOne();
      var _ =
          LockGrpc.newBlockingStub(client.channel())
              .unlock(UnlockRequest.newBuilder().setKey(bytes("two")).build());
      var _ = client.revoke(lease);
      assertThat(
              api.txn("{\"success\":[{\"touch\":{\"key\":\"session\",\"ttl\":\"PT1H\"}}]}")
                  .status())
          .isEqualTo(200);
      lock.close();
      try (var store = limited.bean(StoreManager.class).store().snapshot()) {
        assertThat(
                limited
                    .bean(StoreManager.class)
                    .transactions()
                    .coordinator()
                    .locks()
                    .list(KeyRange.ALL, 1))
            .isEmpty();
        assertThat(store.get(Key.of("etcd/k/three"))).isNull();
      }
    }
  }
}
