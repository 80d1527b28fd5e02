package io.varve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.web.Api;
import io.varve.web.Api.Response;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills a small store with commit log and history by overwriting ten keys. The store must recover
 * long before the retention of that data ends.
 */
@Timeout(300)
final class FullOfHistoryIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int KEYS = 10;
  private static final int ENOUGH = 10_000;

  /** Runs of prune after which an alarm that has not ended is believed to stay. */
  private static final int RUNS = 3;

  private static final String VALUE = SmallDisk.incompressible(100 << 10);

  @TempDir private Path temp;
  private @Nullable SmallDisk disk;
  private @Nullable ServerProcess running;
  private @Nullable Api connected;
  private int written;
  private IntSupplier nextKey = () -> written % KEYS;

  /** What there is little of. */
  enum Limit {
    DISK,
    QUOTA
  }

  /** Starts a server that gives up no history by itself, because its keep-age is set. */
  private void start(Limit limit) throws Exception {
    start(limit, "--varve.prune.keep-age=7d");
  }

  private void start(Limit limit, String setting) throws Exception {
    Path directory = temp.resolve("small");
    if (limit == Limit.DISK) {
      disk = SmallDisk.mount(directory, 400);
    } else {
      Files.createDirectory(directory);
    }
    String quota = "--varve.disk.max-store-bytes=" + (limit == Limit.DISK ? "0B" : "64MB");
    running = ServerProcess.start(directory, "server", List.of(), quota, setting);
    connected = server().api();
  }

  private ServerProcess server() {
    return Objects.requireNonNull(running);
  }

  private Api api() {
    return Objects.requireNonNull(connected);
  }

  @AfterEach
  void stop() throws Exception {
    if (running != null) {
      running.close();
    }
    if (disk != null) {
      disk.unmount();
    }
  }

  private Response put() {
    return api().put("/v1/kv/k" + nextKey.getAsInt(), written + VALUE);
  }

  private int pruneRuns() {
    Response status = api().get("/v1/status");
    assertThat(status.status()).as(status.body()).isEqualTo(200);
    return status.json().get("prune").get("runs").asInt();
  }

  private void overwriteUntilFull(Limit limit) {
    for (int i = 0; i < ENOUGH; i++) {
      Response response = put();
      if (response.status() == 507) {
        assertThat(response.json().get("code").asString()).isEqualTo("DISK_FULL");
        Response health = api().get("/actuator/health/writes");
        assertThat(health.json().get("details").get("alarm").asString()).isIn(limit.name(), "NONE");
        assertThat(api().get("/actuator/health").status()).isEqualTo(200);
        return;
      }
      assertThat(response.status()).as(response.body()).isIn(200, 201);
      written++;
    }
    throw new AssertionError("It has more space than it should.");
  }

  private void awaitWritable() {
    await().atMost(PATIENCE).until(() -> put().status() != 507);
    await().atMost(PATIENCE).until(() -> api().get("/actuator/health/writes").status() == 200);
    assertThat(put().status()).isIn(200, 201);
  }

  private void deleteAll() {
    for (int i = 0; i < KEYS; i++) {
      String path = "/v1/kv/k" + i;
      await().atMost(PATIENCE).until(() -> api().delete(path).status() == 200);
    }
  }

  @Test
  @Tag("system")
  void firstAlarmOfTheQuota_endsByItself() throws Exception {
    firstAlarmEndsByItself(Limit.QUOTA);
  }

  @Test
  @Tag("lab")
  void firstAlarmOfTheDisk_endsByItself() throws Exception {
    firstAlarmEndsByItself(Limit.DISK);
  }

  @Test
  @Tag("system")
  void quotaAlarmThatStays_endsOnceKeysAreDeletedAndPruned() throws Exception {
    alarmThatStaysEndsAfterPrune(Limit.QUOTA);
  }

  @Test
  @Tag("lab")
  void diskAlarmThatStays_endsOnceKeysAreDeletedAndPruned() throws Exception {
    alarmThatStaysEndsAfterPrune(Limit.DISK);
  }

  @Test
  @Tag("system")
  void overwrites_ofTwiceTheQuota_stopNoNeighbor() throws Exception {
    overwritesStopNoNeighbor(Limit.QUOTA, 1_300);
  }

  @Test
  @Tag("lab")
  void overwrites_ofTwiceTheDisk_stopNoNeighbor() throws Exception {
    overwritesStopNoNeighbor(Limit.DISK, 8_000);
  }

  /** Under the default retention, history goes before it is five minutes old. */
  private void overwritesStopNoNeighbor(Limit limit, int writes) throws Exception {
    start(limit, "--spring.application.name=default-retention");
    for (; written < writes; written++) {
      if (put().status() == 507) {
        await().atMost(PATIENCE).until(() -> neighborWrites() && put().status() != 507);
      }
    }
    assertThat(server().log()).doesNotContain("No space left", "has become read-only");
  }

  private boolean neighborWrites() {
    assertThat(api().put("/v1/kv/neighbor/key", "1").status()).isIn(200, 201);
    assertThat(api().post("/v1/queues/add", "{\"queue\":\"neighbor/q\",\"value\":\"1\"}").status())
        .isEqualTo(200);
    return true;
  }

  /** Scattered keys make the files of all levels overlap, so each compaction takes many files. */
  @Test
  @Tag("lab")
  void compaction_onAFullDisk_fitsIntoTheReserve() throws Exception {
    start(Limit.DISK);
    var random = new SplittableRandom(1);
    nextKey = random::nextInt;
    overwriteUntilTheAlarmStays(Limit.DISK);
    Path directory = temp.resolve("small");
    long freeBytes = Files.getFileStore(directory).getUsableSpace();
    // Leaves a little more than the half of the reserve that belongs to maintenance.
    Files.write(directory.resolve("ballast"), new byte[Math.toIntExact(freeBytes - (30 << 20))]);

    // The second compaction can start only when the first compaction has ended.
    for (int i = 0; i < 2; i++) {
      await().atMost(PATIENCE).until(() -> api().post("/v1/admin/compact", "").status() == 202);
    }

    assertThat(server().log()).doesNotContain("No space left", "has become read-only");
    assertThat(put().status()).isEqualTo(507);
  }

  /** No operator is needed: the log alone was too much. */
  private void firstAlarmEndsByItself(Limit limit) throws Exception {
    start(limit);
    overwriteUntilFull(limit);
    awaitWritable();
    assertThat(server().log()).doesNotContain("The store is read-only");
  }

  /** Every version is younger than prune's keep-age: only who asks for it has them removed. */
  private void alarmThatStaysEndsAfterPrune(Limit limit) throws Exception {
    start(limit);
    overwriteUntilTheAlarmStays(limit);
    deleteAll();
    await().atMost(PATIENCE).until(() -> api().post("/v1/admin/flush", "").status() == 200);
    await()
        .atMost(PATIENCE)
        .until(
            () ->
                api().post("/v1/admin/prune", "{\"keepVersions\":1,\"keepAge\":\"PT0S\"}").status()
                    == 200);
    await().atMost(PATIENCE).until(() -> api().post("/v1/admin/compact", "").status() != 409);
    awaitWritable();
    assertThat(server().log()).doesNotContain("The store is read-only");
  }

  private void overwriteUntilTheAlarmStays(Limit limit) {
    boolean[] stays = {false};
    while (!stays[0]) {
      overwriteUntilFull(limit);
      int before = pruneRuns();
      await()
          .atMost(PATIENCE)
          .until(
              () -> {
                stays[0] = pruneRuns() >= before + RUNS;
                return stays[0] || put().status() != 507;
              });
    }
  }
}
