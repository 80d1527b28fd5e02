package io.varve.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.varve.VarveApplication;
import io.varve.checkpoint.CheckpointOrigin;
import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.ForeignCheckpoints;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.storage.rocksdb.ForeignStores;
import io.varve.store.StoreManager;
import io.varve.testing.FreePorts;
import io.varve.web.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.FileSystemUtils;

/** Stores and checkpoints of another format are refused, and no file changes. */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(120)
final class StoreFormatIT {
  private static final String OLD_STORE = "The store has format version 1; this program knows";

  /** Has a store with one key and a checkpoint of it. Tests work on copies. */
  @TempDir private static Path original;

  private static String checkpointId = "";

  @TempDir private Path data;

  @BeforeAll
  static void writeOriginal() {
    try (var context = startIn(original)) {
      api(context).put("/v1/kv/k", "first");
      checkpointId = context.getBean(CheckpointService.class).create(CheckpointOrigin.MANUAL).id();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, StoreFormat.NEWEST + 1})
  void store_ofAnotherFormat(int format, CapturedOutput output) throws Exception {
    ForeignStores.write(data.resolve("db"), format);
    leaveUnfinishedFiles();

    assertRefused(
        output,
        "The store has format version %s; this program knows version %s. Run the version of Varve"
            .formatted(format, StoreFormat.NEWEST));
  }

  @Test
  void store_ofAClusterNode(CapturedOutput output) throws Exception {
    ForeignStores.write(data.resolve("db"), 1);
    leaveUnfinishedFiles();

    assertRefused(
        output,
        OLD_STORE,
        "--varve.cluster.enabled=true",
        "--varve.cluster.node-id=n1",
        "--varve.cluster.members=n1=127.0.0.1:" + FreePorts.find(1).getFirst());
  }

  @Test
  void store_inTheMiddleOfARestore(CapturedOutput output) throws Exception {
    ForeignStores.write(data.resolve("db.old"), 1);
    ForeignStores.write(data.resolve("restore.ready"), 1);

    assertRefused(output, OLD_STORE);
  }

  /** The setting may stay after a restore, and then replaces nothing. */
  @Test
  void store_withARestoreThatIsDone(CapturedOutput output) throws Exception {
    String id = checkpoint();
    Files.writeString(data.resolve("db/RESTORED"), id + "\n");
    ForeignStores.write(data.resolve("db"), StoreFormat.NEWEST + 1);

    assertRefused(
        output,
        "The store has format version " + (StoreFormat.NEWEST + 1),
        "--varve.restore=" + id);
  }

  /** This is the way back after an upgrade. */
  @Test
  void store_isReplacedByARestore() throws IOException {
    String id = checkpoint();
    ForeignStores.write(data.resolve("db"), 11);

    try (var context = start("--varve.restore=" + id)) {
      assertThat(api(context).get("/v1/kv/k").body()).isEqualTo("first");
    }
  }

  /** Left in place, the snapshot would replace the store when it forms its next cluster. */
  @Test
  void store_thatLeavesItsCluster_installsTheSnapshotThatHasArrived() throws IOException {
    var _ = checkpoint();
    Path arrived = Files.move(data.resolve("db"), data.resolve("group-copy.ready"));

    try (var context = start("--varve.recovery.leave-cluster=true")) {
      assertThat(api(context).get("/v1/kv/k").body()).isEqualTo("first");
      assertThat(arrived).doesNotExist();
    }
  }

  /** Varve 0.2.0 leaves it after a crash at the end of an upgrade, and on every cluster node. */
  @Test
  void store_withTheColumnFamilyOfFormat2_works() throws IOException {
    var _ = checkpoint();
    ForeignStores.addFamily(data.resolve("db"), "log");

    try (var context = start()) {
      Api api = api(context);
      assertThat(api.get("/v1/kv/k").body()).isEqualTo("first");
      api.put("/v1/kv/k", "second");
      String id = context.getBean(CheckpointService.class).create(CheckpointOrigin.MANUAL).id();
      api.put("/v1/kv/k", "third");

      assertThat(call(context, id, "restore").status()).isEqualTo(200);
      assertThat(api.get("/v1/kv/k").body()).isEqualTo("second");
    }
  }

  @Test
  void checkpoint_atTheStart(CapturedOutput output) throws Exception {
    String id = checkpoint();
    ForeignCheckpoints.convert(data.resolve("checkpoints").resolve(id), 1);

    assertRefused(output, "Checkpoint " + id + " has format version 1", "--varve.restore=" + id);
  }

  @Test
  void checkpointAndStore_atTheStart(CapturedOutput output) throws Exception {
    String id = checkpoint();
    ForeignCheckpoints.convert(data.resolve("checkpoints").resolve(id), 1);
    ForeignStores.write(data.resolve("db"), 1);
    leaveUnfinishedFiles();

    assertRefused(output, OLD_STORE, "--varve.restore=" + id);
  }

  @Test
  void checkpoint_throughTheApi() throws Exception {
    try (var context = start()) {
      StoreManager sessions = context.getBean(StoreManager.class);
      var session = sessions.current();
      for (int format : List.of(1, StoreFormat.NEWEST + 1)) {
        String id = context.getBean(CheckpointService.class).create(CheckpointOrigin.MANUAL).id();
        ForeignCheckpoints.convert(data.resolve("checkpoints").resolve(id), format);
        api(context).put("/v1/kv/k", "after " + id);
        Map<String, String> before = listing(data.resolve("checkpoints"));

        for (String action : List.of("verify", "restore")) {
          Api.Response refused = call(context, id, action);
          assertThat(refused.status()).as(refused.body()).isEqualTo(409);
          assertThat(refused.json().get("code").asString()).isEqualTo("UNKNOWN_FORMAT");
          assertThat(refused.json().get("detail").asString())
              .contains(id, "format version " + format, "that wrote it");
        }

        assertThat(listing(data.resolve("checkpoints"))).isEqualTo(before);
        assertThat(sessions.current()).as("the store was never closed").isSameAs(session);
        assertThat(api(context).get("/v1/kv/k").body()).isEqualTo("after " + id);
      }
    }
  }

  /** Leaves a store with one key and a checkpoint of it, whose id is returned. */
  private String checkpoint() throws IOException {
    FileSystemUtils.copyRecursively(original, data);
    return checkpointId;
  }

  /** Leaves files that a start removes, among them the log of an upgrade that was cut short. */
  private void leaveUnfinishedFiles() throws IOException {
    for (String directory :
        List.of(
            "db/ingest",
            "restore.tmp",
            "group-copy.tmp",
            "checkpoints/20260101T000000Z.tmp",
            "log/00000000000000ab-0000000000000001")) {
      Files.writeString(Files.createDirectories(data.resolve(directory)).resolve("a.tmp"), "half");
    }
  }

  private void assertRefused(CapturedOutput output, String message, String... settings)
      throws Exception {
    Map<String, String> before = listing(data);

    assertThat(catchThrowable(() -> start(settings).close())).isNotNull();

    assertThat(output.getAll())
        .contains("APPLICATION FAILED TO START", message, "Nothing was changed.")
        .doesNotContain("\tat ");
    assertThat(listing(data)).isEqualTo(before);
  }

  /** Returns every path below {@code root} with its modification time and the hash of its bytes. */
  private static Map<String, String> listing(Path root)
      throws IOException, NoSuchAlgorithmException {
    MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
    Map<String, String> listing = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.toList()) {
        String content =
            Files.isDirectory(path)
                ? "directory"
                : HexFormat.of().formatHex(sha256.digest(Files.readAllBytes(path)));
        listing.put(root.relativize(path).toString(), Files.getLastModifiedTime(path) + content);
      }
    }
    return listing;
  }

  private ConfigurableApplicationContext start(String... settings) {
    return startIn(data, settings);
  }

  private static ConfigurableApplicationContext startIn(Path directory, String... settings) {
    Stream<String> common = Stream.of("--varve.data-dir=" + directory, "--server.port=0");
    return SpringApplication.run(
        VarveApplication.class, Stream.concat(common, Stream.of(settings)).toArray(String[]::new));
  }

  private static Api api(ConfigurableApplicationContext context) {
    return new Api(context.getEnvironment().getRequiredProperty("local.server.port", int.class));
  }

  private static Api.Response call(
      ConfigurableApplicationContext context, String id, String action) {
    String path = "/v1/admin/checkpoints/" + id + "/" + action;
    String store = '"' + context.getBean(StoreManager.class).storeId().text() + '"';
    return action.equals("restore")
        ? api(context).send("POST", path, "", "If-Match", store)
        : api(context).send("POST", path, "");
  }
}
