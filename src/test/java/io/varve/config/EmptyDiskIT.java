package io.varve.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.VarveApplication;
import io.varve.backup.ContinuousBackup;
import io.varve.web.Api;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests the start of a server that has a continuous backup, but no store. */
final class EmptyDiskIT {
  @TempDir private Path temp;

  private ConfigurableApplicationContext start(String data, String... more) {
    Stream<String> usual = Stream.of("--varve.data-dir=" + temp.resolve(data), "--server.port=0");
    return SpringApplication.run(
        VarveApplication.class, Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
  }

  private static Api api(ConfigurableApplicationContext context) {
    return new Api(context.getEnvironment().getRequiredProperty("local.server.port", int.class));
  }

  @Test
  void backupWithAStore_allowsOnlyARestoreOrARequestedNewStore() throws Exception {
    String bucket = "file:" + temp.resolve("bucket");
    String backupUrl = "--varve.backup.url=" + bucket;
    String storeId;
    try (var context = start("lost", backupUrl)) {
      storeId = api(context).put("/v1/kv/users/42", "Ada").storeId();
      awaitBackup(context);
    }

    for (boolean isLeftOn : List.of(false, true)) {
      String acceptLoss = "--varve.recovery.accept-data-loss=" + isLeftOn;
      assertThatThrownBy(() -> start("empty", backupUrl, acceptLoss).close())
          .rootCause()
          .hasMessageContaining(storeId);
    }

    try (var context = start("empty", backupUrl, "--varve.restore=" + bucket)) {
      assertThat(api(context).get("/v1/kv/users/42").body()).isEqualTo("Ada");
    }
    Path marker = Files.createFile(Files.createDirectory(temp.resolve("new")).resolve("NEW_STORE"));
    try (var context = start("new", backupUrl)) {
      assertThat(api(context).get("/v1/kv/users/42").status()).isEqualTo(404);
    }
    assertThat(marker).doesNotExist();
  }

  @Test
  void leftOverRestoreSetting_neverReplacesLaterWrites() throws Exception {
    String bucket = "file:" + temp.resolve("bucket");
    String backupUrl = "--varve.backup.url=" + bucket;
    String restore;
    String restoreTo;
    String otherMoment;
    try (var context = start("first", backupUrl)) {
      restore = "--varve.restore=" + bucket + "/" + api(context).put("/v1/kv/a", "old").storeId();
      awaitBackup(context);
      otherMoment = "--varve.restore-to=" + api(context).put("/v1/kv/b", "other").revision();
      restoreTo = "--varve.restore-to=" + api(context).put("/v1/kv/a", "restored").revision();
    }
    String successor;
    try (var context = start("second", backupUrl, restore, restoreTo)) {
      successor = api(context).put("/v1/kv/a", "later").storeId();
      awaitBackup(context);
    }

    assertThatThrownBy(() -> start("second", backupUrl, restore).close())
        .rootCause()
        .hasMessageContaining("varve.restore-to that is no longer set");
    assertThatThrownBy(() -> start("third", backupUrl, restore, restoreTo).close())
        .rootCause()
        .hasMessageContaining(successor);
    assertThatThrownBy(() -> start("third", backupUrl, restore).close())
        .as("an empty disk, after only the target was removed")
        .rootCause()
        .hasMessageContaining(successor);
    try (var context = start("third", backupUrl, restore, otherMoment)) {
      assertThat(api(context).get("/v1/kv/a").body()).isEqualTo("old");
    }

    Files.createFile(Files.createDirectory(temp.resolve("fourth")).resolve("NEW_STORE"));
    try (var context = start("fourth", backupUrl, restore, restoreTo)) {
      assertThat(api(context).get("/v1/kv/a").body()).isEqualTo("restored");
    }

    // Version 0.5.0 wrote only the first line.
    Path marks = temp.resolve("second/db/RESTORED");
    List<String> lines = Files.readAllLines(marks);
    Files.write(marks, lines.subList(0, 1));
    start("second", restore, restoreTo, "--varve.restore-if-empty=true").close();
    assertThat(Files.readAllLines(marks)).hasSize(2).isEqualTo(lines);
  }

  private static void awaitBackup(ConfigurableApplicationContext context) {
    await().atMost(Duration.ofMinutes(1)).until(context.getBean(ContinuousBackup.class)::catchUp);
  }

  @Test
  void unreadableBackup_stopsOnlyTheStartOnAnEmptyDisk() throws Exception {
    String backupUrl = "--varve.backup.url=file:" + Files.createFile(temp.resolve("no-directory"));

    assertThatThrownBy(() -> start("data", backupUrl).close())
        .rootCause()
        .hasMessageContaining("it is unknown whether the backup has one");

    start("data").close();
    start("data", backupUrl).close();
  }
}
