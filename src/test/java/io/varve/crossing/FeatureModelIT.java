package io.varve.crossing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.client.VarveClient;
import io.varve.client.VarveValue;
import io.varve.client.lock.HeldLock;
import io.varve.client.queue.QueueConsumer;
import io.varve.client.queue.QueueJob;
import io.varve.client.queue.VarveQueue;
import io.varve.testing.FreePorts;
import io.varve.web.Api;
import io.varve.web.Api.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Drives all features of a store and its mirror in a random order, and compares every view with a
 * model. {@code -Dvarve.model.seed} and {@code -Dvarve.model.rounds} choose other runs.
 */
@Tag("system")
@Timeout(600)
@SuppressWarnings("NullAway.Init") // the test sets the fields
final class FeatureModelIT {
  private static final Duration MIRROR_TIMEOUT = Duration.ofSeconds(30);
  private static final String MIRROR = "/v1/admin/mirrors/all";

  private enum Event {
    HOLD_AND_PRUNE,
    RELEASE,
    RESTART,
    RESTORE,
    RESTORE_OF_RESTORE,
    RESTORE_MIRROR,
    REVERT_BESIDE_LOCK_AND_JOB,
    ERASE,
    RESTORE_BEFORE_ERASURE,
    MOVE_TO_EMPTY_STORE
  }

  private final Random random = new Random(Long.getLong("varve.model.seed", 1));
  private final SoftAssertions softly = new SoftAssertions();
  private final int port = FreePorts.find(1).getFirst();
  private final Api api = new Api(port);
  private final List<ServerProcess> servers = new ArrayList<>();

  @TempDir private Path directory;
  private Path storeDirectory;
  private Api mirror;
  private StoreModel model = new StoreModel(0, Collections.emptySortedMap());

  @AfterEach
  void stop() {
    servers.forEach(ServerProcess::close);
  }

  @Test
  void everyView_agreesWithTheModel() throws Exception {
    String[] mirroring = {
      "--varve.mirrors.all.url=http://127.0.0.1:" + port, "--varve.mirrors.all.prefix=k/"
    };
    servers.add(ServerProcess.launch(newDirectory(), "mirror", List.of(), mirroring));
    start(newDirectory());
    mirror = servers.getFirst().awaitStarted().api();
    try {
      for (int round = Integer.getInteger("varve.model.rounds", 1); round > 0; round--) {
        List<Event> events = new ArrayList<>(List.of(Event.values()));
        Collections.shuffle(events, random);
        for (Event event : events) {
          writeAndCompare();
          cause(event);
          compare();
        }
      }
      writeAndCompare();
    } catch (AssertionError e) {
      softly.fail("The run ended early", e);
    }
    softly.assertAll();
  }

  private Path newDirectory() throws IOException {
    return Files.createTempDirectory(directory, "store");
  }

  /** Kills the store, if one runs, and starts that in {@code next} at its address. */
  private void start(Path next) throws IOException {
    if (servers.size() > 1) {
      servers.removeLast().close();
    }
    storeDirectory = next;
    String[] settings = {
      "--server.port=" + port,
      "--varve.flush.interval=1d",
      "--varve.prune.interval=1d",
      "--override.WebLimits.pageLease=1s",
      "--override.JobIntervals.expire=50ms"
    };
    servers.add(ServerProcess.start(next, "store", List.of(), settings));
  }

  private RandomWrites writes() {
    return new RandomWrites(api, model, random, softly);
  }

  private void writeAndCompare() {
    String release = "release " + random.nextInt();
    model.quiet.put(api.put("/v1/kv/" + StoreModel.QUIET_KEY, release).revision(), release);
    String tag = "tag-" + random.nextInt(4);
    model.tags.put(
        tag,
        call(api, "/v1/tags", "{\"name\":\"%s\",\"prefix\":\"k/\",\"move\":true}".formatted(tag))
            .json()
            .get("revision")
            .asLong());
    writes().append();
    for (int i = 0; i < 20; i++) {
      writes().any();
    }
    var _ = call(api, "/v1/admin/flush", "");
    var _ = call(api, "/v1/admin/prune", ""); // by the settings, which keep all of this
    compare();
  }

  private void compare() {
    Views views = new Views(port, model, softly);
    List<Long> revisions = List.copyOf(model.states.keySet());
    random.ints(4, 0, revisions.size()).forEach(i -> views.compareAt(revisions.get(i)));
    model.holds.values().forEach(views::compareHeld);
    views.compareAt(revisions.getLast());
    model.tags.forEach(views::compareTag);
    model.quiet.forEach(views::compareQuiet);
    views.compareFuture();
    RandomWrites.KEYS.forEach(views::compareHistory);
    awaitMirror("the mirror", () -> Views.scan(mirror, "").equals(model.newest()));
  }

  private void awaitMirror(String what, Callable<Boolean> isDone) {
    try {
      await()
          .atMost(softly.errorsCollected().isEmpty() ? MIRROR_TIMEOUT : Duration.ofSeconds(3))
          .until(isDone);
    } catch (ConditionTimeoutException _) {
      softly.fail("%s: it has %s, not %s", what, Views.scan(mirror, ""), model.newest());
    }
  }

  private void cause(Event event) throws Exception {
    new Views(port, model, softly).compareWatch();
    switch (event) {
      case HOLD_AND_PRUNE -> holdAndPrune();
      case RELEASE -> release();
      case ERASE -> erase(random.nextBoolean() ? "k/" : "k/a/");
      case RESTORE_BEFORE_ERASURE -> restoreBeforeErasure();
      case REVERT_BESIDE_LOCK_AND_JOB -> revertBesideLockAndJob();
      case RESTART -> start(storeDirectory);
      case RESTORE -> restore();
      case RESTORE_OF_RESTORE -> {
        restore();
        writeAndCompare();
        restore();
      }
      case RESTORE_MIRROR -> {
        var _ = restoreAfterAWrite(mirror);
        awaitMirror(
            "a paused mirror", () -> mirror.get("/v1/admin/mirrors").body().contains("PAUSED"));
        var _ = call(mirror, MIRROR + "/resume", "");
        awaitLastWrite("a restored mirror of a quiet store");
      }
      case MOVE_TO_EMPTY_STORE -> moveToEmptyStore();
    }
  }

  private void release() {
    model.holds.keySet().forEach(id -> api.delete("/v1/admin/holds/" + id));
    model.holds.clear();
  }

  private void restore() {
    StoreModel saved = model.copy();
    saved.keptFrom = restoreAfterAWrite(api);
    saved.loggedFrom = saved.keptFrom;
    String hold = api.get("/v1/status").storeId();
    saved.holds.put(hold, api.get("/v1/admin/holds/" + hold).json().get("revision").asLong());
    resyncBlockedMirror(saved);
  }

  /** The restored value of one key was erased, and that of the others was not. */
  private void restoreBeforeErasure() {
    release();
    RandomWrites.KEYS.forEach(writes()::put);
    StoreModel saved = model.copy();
    String id = call(api, "/v1/admin/checkpoints", "").json().get("id").asString();
    writes().put("k/a/1");
    var _ = call(api, "/v1/admin/erase", "{\"prefix\":\"k/a/\"}");
    writes().put("k/a/2");
    writes().put("k/b/1");
    awaitLastWrite("the mirror before a restore");

    Response restored =
        call(
            api,
            "/v1/admin/checkpoints/" + id + "/restore",
            "{\"storeId\":\"%s\"}".formatted(api.get("/v1/status").storeId()));

    softly.assertThat(restored.body()).contains("their values were erased: k/a/1.");
    api.delete("/v1/admin/holds/" + api.get("/v1/status").storeId());
    saved.commit(
        restored.json().get("ceiling").asLong() + 1, Collections.singletonMap("k/a/1", null));
    saved.erased("k/a/", api.get("/v1/count").revision());
    resyncBlockedMirror(saved);
    erase("k/a/"); // waits until the repeated erasure has trimmed the log
  }

  private void erase(String prefix) {
    release();
    api.get("/v1/admin/checkpoints")
        .json()
        .findValuesAsString("id")
        .forEach(id -> api.delete("/v1/admin/checkpoints/" + id));
    long revision =
        call(api, "/v1/admin/erase", "{\"prefix\":\"%s\"}".formatted(prefix))
            .json()
            .get("revision")
            .asLong();
    await()
        .atMost(ServerProcess.PATIENCE)
        .untilAsserted(
            () -> assertThat(api.get("/v1/admin/erasures").body()).doesNotContain("pending"));
    for (String key : RandomWrites.KEYS.stream().filter(one -> one.startsWith(prefix)).toList()) {
      softly
          .assertThat(api.get("/v1/history?key=" + key).json().findValuesAsString("value"))
          .as("values of %s after an erasure", key)
          .isSubsetOf(
              Stream.ofNullable(model.newest().get(key)).map(StoreModel.Value::text).toList());
    }
    model.erased(prefix, revision);
  }

  private void revertBesideLockAndJob() throws InterruptedException {
    try (VarveClient client = VarveClient.connect(URI.create("http://127.0.0.1:" + port))) {
      VarveQueue queue = client.queue("work");
      var _ = queue.add(VarveValue.text("job"));
      long target = api.get("/v1/count").revision();
      try (HeldLock lock = client.lock("report").acquire();
          QueueConsumer consumer = queue.consumer();
          QueueJob job = consumer.take()) {
        RandomWrites.KEYS.forEach(writes()::put);
        writes().revert("'whole':true", "k/", target);
        softly.assertThat(client.lock("report").tryAcquire()).as("a second holder").isEmpty();
        softly.assertThat(job.acknowledge()).as("the claim of a job").isTrue();
        softly.assertThat(lock.release()).as("the lock").isTrue();
      }
    }
    writes().put("k/b/1"); // so that the newest commit is one of the model
  }

  private void holdAndPrune() {
    Response hold = call(api, "/v1/admin/holds", "{\"ttl\":\"PT1H\"}");
    model.holds.put(hold.json().get("id").asString(), hold.json().get("revision").asLong());
    boolean holdsVersions =
        RandomWrites.KEYS.stream().anyMatch(key -> model.newest().containsKey(key));
    RandomWrites.KEYS.forEach(writes()::put);
    var _ = call(api, "/v1/admin/flush", "");
    await() // the pages that were read keep their revisions for a moment
        .atMost(ServerProcess.PATIENCE)
        .until(
            () -> api.get("/v1/status").json().get("openSnapshots").asInt() <= model.holds.size());
    Response pruned =
        call(api, "/v1/admin/prune", "{\"prefix\":\"k/\",\"keepVersions\":1,\"keepAge\":\"PT0S\"}");
    softly
        .assertThat(holdsVersions && pruned.json().get("complete").asBoolean())
        .as("prune is complete, although a hold keeps versions")
        .isFalse();
    model.keptFrom = model.states.lastKey();
  }

  /** Takes back what {@code restored} has of one write. Returns the revision afterwards. */
  private long restoreAfterAWrite(Api restored) {
    String id = call(restored, "/v1/admin/checkpoints", "").json().get("id").asString();
    writes().put("k/b/1");
    awaitLastWrite("the mirror before a restore");
    String store = "{\"storeId\":\"%s\"}".formatted(restored.get("/v1/status").storeId());
    var _ = call(restored, "/v1/admin/checkpoints/" + id + "/restore", store);
    return restored.get("/v1/count").revision();
  }

  /** Looks only at the bytes, so that a lost attribute does not hide a stale mirror. */
  private void awaitLastWrite(String what) {
    awaitMirror(
        what, () -> mirror.get("/v1/kv/k/b/1").body().equals(api.get("/v1/kv/k/b/1").body()));
  }

  /** The mirror must keep its keys until it is told to accept the state {@code next}. */
  private void resyncBlockedMirror(StoreModel next) {
    awaitMirror(
        "a blocked mirror", () -> mirror.get("/v1/admin/mirrors").body().contains("BLOCKED"));
    softly.assertThat(Views.scan(mirror, "")).as("a blocked mirror").isEqualTo(model.newest());
    var _ = call(mirror, MIRROR + "/resync", "");
    model = next;
  }

  private void moveToEmptyStore() throws Exception {
    Path file = newDirectory().resolve("export.ndjson");
    runCommand("export", file.toString(), "--prefix", "k/");
    start(newDirectory());
    runCommand("import", file.toString());
    var imported = Views.scan(api, "");
    softly.assertThat(imported).as("imported entries").isEqualTo(model.newest());
    resyncBlockedMirror(new StoreModel(api.get("/v1/count").revision(), imported));
  }

  private void runCommand(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(ServerProcess.commandWithoutCache(List.of()));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--url", "http://127.0.0.1:" + port));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  private static Response call(Api store, String path, String body) {
    Response answer = store.post(path, body);
    assertThat(answer.status()).as("%s: %s", path, answer.body()).isBetween(200, 204);
    return answer;
  }
}
