package io.varve.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.VarveApplication;
import io.varve.clock.StoreClock;
import io.varve.migration.RecordedResponses.Lasts;
import io.varve.model.Key;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.store.StoreManager;
import io.varve.store.StoreOpener;
import io.varve.testing.FreePorts;
import io.varve.web.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * What each release has stored gives the responses that the release gave. The server has its
 * default settings, and its clock continues a minute after the data was made.
 */
@Timeout(180)
final class ReleasedStoresIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Has a directory for each release. Each test changes only its own kind of data. */
  @TempDir private static Path releases;

  @TempDir private Path empty;

  private final long startNanos = System.nanoTime();
  private final AtomicLong skippedNanos = new AtomicLong();

  @BeforeAll
  static void unpack() throws IOException {
    for (String release : ReleaseData.releases()) {
      ReleaseData.unpack(release, Files.createDirectory(releases.resolve(release)));
    }
  }

  static Stream<String> all() throws IOException {
    return ReleaseData.releases().stream();
  }

  static Stream<String> withClusters() throws IOException {
    return all().skip(1);
  }

  static Stream<String> withBackups() throws IOException {
    return all().skip(2);
  }

  static Stream<String> withConversion() throws IOException {
    return all().skip(4);
  }

  @ParameterizedTest
  @MethodSource("all")
  void store_opensWhole(String release) {
    assertOpens(release, "store");
  }

  @ParameterizedTest
  @MethodSource("withConversion")
  void halfConvertedStore_opensWhole(String release) {
    Path database = data(release, "half-converted").resolve("db");
    assertThat(tableState(database).boundary()).isNotNull().isNotEqualTo(Key.LOWEST);

    assertOpens(release, "half-converted");

    assertThat(tableState(database).boundary()).isNull();
  }

  /** The node gets another port than it had, because that port may be in use. */
  @ParameterizedTest
  @MethodSource("withClusters")
  void clusterNode_opensWhole(String release) {
    assertOpens(
        release,
        "cluster-node",
        "--varve.cluster.enabled=true",
        "--varve.cluster.node-id=n1",
        "--varve.cluster.members=n1=127.0.0.1:" + FreePorts.find(1).getFirst());
  }

  @ParameterizedTest
  @MethodSource("all")
  void checkpoint_isRestoredWhole(String release) throws IOException {
    Path directory = data(release, "checkpoint");
    Path checkpoint = only(directory.resolve("checkpoints"));

    assertRestores(release, "checkpoint", directory, String.valueOf(checkpoint.getFileName()));
  }

  @ParameterizedTest
  @MethodSource("all")
  void checkpoint_isReadInPlace(String release) throws IOException {
    Path checkpoint = only(data(release, "checkpoint").resolve("checkpoints"));
    JsonNode manifest = JsonMapper.shared().readTree(checkpoint.resolve("manifest.json"));
    var opener =
        new StoreOpener(
            RocksDbSettings.defaults(checkpoint.resolve("db")),
            MvccSettings.defaults(checkpoint),
            InstantSource.fixed(recorded(release, "checkpoint").time()));

    try (MvccStore store = opener.open(MvccListener.NONE, null)) {
      assertThat(store.visible().value()).isEqualTo(manifest.get("revision").asLong());
      assertThat(store.digest(store.visible(), () -> {}).sha256())
          .isEqualTo(manifest.get("contentSha256").asString());
    }
  }

  @ParameterizedTest
  @MethodSource("withBackups")
  void backupFile_isRestoredWhole(String release) throws IOException {
    assertRestores(release, "backup-file", empty, only(data(release, "backup-file")).toString());
  }

  @ParameterizedTest
  @MethodSource("withBackups")
  void continuousBackup_isRestoredWhole(String release) throws IOException {
    Path store = only(data(release, "continuous-backup"));

    assertRestores(release, "continuous-backup", empty, "file:" + store);
  }

  private void assertOpens(String release, String kind, String... settings) {
    RecordedResponses recorded = recorded(release, kind);
    try (var server = start(recorded, data(release, kind), settings)) {
      assertSurvivesMaintenance(recorded, awaitPort(server));
    }
    try (var server = start(recorded, data(release, kind), settings)) {
      int port = awaitPort(server);
      assertHoldsOutlastHistory(recorded, port);
      assertKeysExpire(new Api(port));
    }
  }

  private void assertRestores(String release, String kind, Path directory, String source) {
    RecordedResponses recorded = recorded(release, kind);
    try (var server = start(recorded, directory, "--varve.restore=" + source)) {
      assertSurvivesMaintenance(recorded, awaitPort(server));
      // Opening the store again takes a fraction of the time of another start.
      var _ = server.getBean(StoreManager.class).whileClosed(lastAssigned -> lastAssigned);
      assertHoldsOutlastHistory(recorded, awaitPort(server));
    }
  }

  private static void assertSurvivesMaintenance(RecordedResponses recorded, int port) {
    Api api = new Api(port);
    recorded.assertHold(port, Lasts.LOG, "after the first start");
    assertThat(api.put("/v1/kv/new", "today").status()).isEqualTo(201);
    api.flush();
    prune(api, "");
    recorded.assertHold(port, Lasts.HISTORY, "after a flush and a prune");
  }

  private static void assertHoldsOutlastHistory(RecordedResponses recorded, int port) {
    Api api = new Api(port);
    recorded.assertHold(port, Lasts.HISTORY, "after a restart");
    assertThat(api.get("/v1/kv/new").body()).isEqualTo("today");
    prune(api, "{\"keepVersions\":1,\"keepAge\":\"PT0S\"}");
    recorded.assertHold(port, Lasts.ALWAYS, "after a prune of all history");
  }

  /** A read hides an expired key by itself, but only the stored expiries lead to its delete. */
  private void assertKeysExpire(Api api) {
    JsonNode sessions = api.get("/v1/entries?prefix=sessions/").json().get("entries");
    skippedNanos.set(Duration.ofHours(1).toNanos());
    for (JsonNode session : sessions) {
      String history = "/v1/history?limit=1&key=" + session.get("key").asString();
      await()
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .until(() -> api.get(history).body().contains("\"deleted\":true"));
    }
  }

  private static void prune(Api api, String body) {
    Api.Response response =
        await()
            .atMost(TIMEOUT)
            .pollDelay(Duration.ZERO)
            .until(() -> api.post("/v1/admin/prune", body), each -> each.status() != 409);
    assertThat(response.status()).as(response.body()).isEqualTo(200);
  }

  private ConfigurableApplicationContext start(
      RecordedResponses recorded, Path directory, String... settings) {
    LongSupplier nanos = () -> System.nanoTime() - startNanos + skippedNanos.get();
    Instant made = recorded.time().plusSeconds(60);
    StoreClock clock = new StoreClock(() -> made.plusNanos(nanos.getAsLong()), nanos);
    BeanPostProcessor replaceClock =
        new BeanPostProcessor() {
          @Override
          public Object postProcessAfterInitialization(Object bean, String name) {
            return bean instanceof StoreClock ? clock : bean;
          }
        };
    var application = new SpringApplication(VarveApplication.class);
    application.addInitializers(
        context -> context.getBeanFactory().addBeanPostProcessor(replaceClock));
    List<String> all = new ArrayList<>(List.of(settings));
    all.addAll(List.of("--varve.data-dir=" + directory, "--server.port=0"));
    return application.run(all.toArray(String[]::new));
  }

  /** Returns the port of the server, once the server answers reads. */
  private static int awaitPort(ConfigurableApplicationContext server) {
    int port = server.getEnvironment().getRequiredProperty("local.server.port", int.class);
    Api api = new Api(port);
    await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .until(() -> api.get("/v1/kv/absent").status() == 404);
    return port;
  }

  private ConversionState tableState(Path database) {
    try (StorageService storage =
        RocksDbStorageService.openReadOnly(RocksDbSettings.defaults(database), empty)) {
      return ConversionState.read(storage);
    }
  }

  private static Path data(String release, String kind) {
    return releases.resolve(release).resolve(kind);
  }

  private static RecordedResponses recorded(String release, String kind) {
    return RecordedResponses.read(data(release, kind + ".json"));
  }

  /** Returns the only entry of {@code directory} that is not hidden. */
  private static Path only(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      List<Path> visible =
          entries.filter(entry -> !String.valueOf(entry.getFileName()).startsWith(".")).toList();
      assertThat(visible).hasSize(1);
      return visible.getFirst();
    }
  }
}
