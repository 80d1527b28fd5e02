package io.varve.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.VarveApplication;
import io.varve.embedded.Options;
import io.varve.embedded.Varve;
import io.varve.jobs.WriteMonitor;
import io.varve.web.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests what a server does with a checkpoint that it serves or restores. */
final class ServedCheckpointIT {
  private static ConfigurableApplicationContext start(Path data, String... more) {
    Stream<String> usual = Stream.of("--varve.data-dir=" + data, "--server.port=0");
    return SpringApplication.run(
        VarveApplication.class, Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
  }

  private static Api api(ConfigurableApplicationContext context) {
    return new Api(context.getEnvironment().getRequiredProperty("local.server.port", int.class));
  }

  private static Map<Path, String> files(Path directory) throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.toList()) {
        int content = Files.isDirectory(path) ? 0 : Arrays.hashCode(Files.readAllBytes(path));
        files.put(path, Files.getLastModifiedTime(path) + " " + content);
      }
    }
    return files;
  }

  @Test
  void checkpoint_isServedWithoutAChange_andStaysRestorable(@TempDir Path temp) throws IOException {
    String logs = "--varve.log.dir=" + temp.resolve("logs");
    try (var original = start(temp.resolve("data"), logs)) {
      Api api = api(original);
      String replaced = "{\"storeId\":\"%s\"}".formatted(api.put("/v1/kv/a", "saved").storeId());
      String id = api.post("/v1/admin/checkpoints", "").json().path("id").asString();
      api.put("/v1/kv/a", "later");
      Path checkpoint = temp.resolve("data/checkpoints").resolve(id);
      Map<Path, String> before = files(checkpoint);

      try (var copy =
          start(checkpoint, logs, "--varve.backup.url=file:" + temp.resolve("bucket"))) {
        assertReadOnly(api(copy));
      }
      try (var copy = start(checkpoint)) {
        assertThatCode(copy.getBean(WriteMonitor.class)::runOnce).doesNotThrowAnyException();
      }
      for (List<String> settings :
          List.of(
              List.of("--varve.restore=" + id),
              List.of(
                  "--varve.cluster.enabled=true",
                  "--varve.cluster.node-id=n1",
                  "--varve.cluster.members=n1=127.0.0.1:1/2"))) {
        assertThatThrownBy(() -> start(checkpoint, settings.toArray(String[]::new)).close())
            .rootCause()
            .hasMessageContaining("The directory is a checkpoint");
      }

      assertThat(files(checkpoint)).isEqualTo(before);
      assertThat(temp.resolve("bucket")).doesNotExist();
      assertThat(api.post("/v1/admin/checkpoints/" + id + "/restore", replaced).status())
          .isEqualTo(200);
      assertThat(api.get("/v1/kv/a").body()).isEqualTo("saved");
    }
  }

  @Test
  void restoredCheckpoint_getsTheFeaturesOfItsServer(@TempDir Path temp) {
    Path data = temp.resolve("data");
    try (var server = start(data, "--varve.backup.url=file:" + temp.resolve("bucket"))) {
      Api api = api(server);
      String replaced = "{\"storeId\":\"%s\"}".formatted(api.put("/v1/kv/a", "saved").storeId());
      String id = api.post("/v1/admin/checkpoints", "").json().path("id").asString();
      assertThat(api.post("/v1/admin/checkpoints/" + id + "/restore", replaced).status())
          .isEqualTo(200);
    }

    assertThatThrownBy(() -> Varve.open(data, Options.defaults()).close())
        .hasMessageContaining("(continuous backup)");
  }

  private static void assertReadOnly(Api copy) {
    assertThat(copy.get("/v1/kv/a").body()).isEqualTo("saved");
    assertThat(
            List.of(
                copy.put("/v1/kv/a", "changed"),
                copy.post("/v1/admin/checkpoints", ""),
                copy.get("/v1/admin/backup"),
                copy.post("/v1/admin/erase", "{\"key\":\"a\"}")))
        .allSatisfy(refused -> assertThat(refused.body()).contains("restore the checkpoint"));
  }
}
