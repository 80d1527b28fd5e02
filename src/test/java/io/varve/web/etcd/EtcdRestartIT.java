package io.varve.web.etcd;

import static io.varve.etcd.server.EtcdClient.below;
import static io.varve.etcd.server.EtcdClient.bytes;
import static io.varve.etcd.server.EtcdClient.errorOf;
import static io.varve.etcd.server.EtcdClient.watchOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.client.VarveClient;
import io.varve.client.VarveScan;
import io.varve.client.watch.WatchEvent;
import io.varve.embedded.Options;
import io.varve.embedded.Varve;
import io.varve.etcd.api.AlarmRequest;
import io.varve.etcd.api.Event;
import io.varve.etcd.api.ImportRequest;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.api.LeaseGrantRequest;
import io.varve.etcd.api.MaintenanceGrpc;
import io.varve.etcd.api.MigrationGrpc;
import io.varve.etcd.api.RangeResponse;
import io.varve.etcd.api.StatusRequest;
import io.varve.etcd.api.WatchCreateRequest;
import io.varve.etcd.server.EtcdClient;
import io.varve.etcd.server.Watches;
import io.varve.model.Key;
import io.varve.mvcc.read.Snapshot;
import io.varve.store.StoreManager;
import io.varve.web.Api;
import io.varve.web.TokenFixture;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The etcd API across restarts, prunes, restores and imports. */
@Timeout(300)
@Tag("system")
final class EtcdRestartIT {
  private static final String COMPACTED =
      "OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted";

  private static final String SMALL_SEGMENTS = "--varve.log.segment-bytes=64KB";

  @TempDir private Path directory;

  @Test
  void restart_followedByPrune_keepsVersionsLeasesAndAWatchableRevision() {
    String[] settings = {"--varve.log.keep-age=0s"};
    long created;
    long lease;
    Watches open;
    try (EtcdNode node = new EtcdNode(directory, settings)) {
      EtcdClient etcd = node.client();
      lease = etcd.grant(600);
      created = etcd.put("a/key", "one");
      var _ = etcd.put("a/key", "two", lease);
      open = etcd.watches();
      var _ = open.create(watchOf("a"));
    }
    assertThat(open.end()).isEqualTo("UNAVAILABLE: etcdserver: server stopped");

    try (EtcdNode node = new EtcdNode(directory, settings);
        Watches stream = node.client().watches()) {
      EtcdClient etcd = node.client();
      String all = "{\"keepVersions\":1,\"keepAge\":\"PT0S\"}";
      assertThat(node.api().post("/v1/admin/prune", all).status()).isEqualTo(200);
      RangeResponse found = etcd.get("a/key");

      assertThat(found.getKvs(0))
          .returns(2L, KeyValue::getVersion)
          .returns(created, KeyValue::getCreateRevision);
      assertThat(etcd.timeToLive(lease).getKeysList()).containsExactly(bytes("a/key"));
      assertThat(errorOf(() -> etcd.range(below("a").setRevision(created)))).isEqualTo(COMPACTED);
      etcd.compact(created);

      long newest = found.getHeader().getRevision();
      var _ = stream.create(watchOf("a").setStartRevision(newest).setPrevKv(true));
      var _ = etcd.revoke(lease);
      assertThat(stream.events(1).getLast().getPrevKv()).isEqualTo(found.getKvs(0));
    }
    assertThatThrownBy(() -> Varve.open(directory, Options.defaults()).close())
        .hasMessageContaining("the library would damage (etcd API)");
  }

  @Test
  void readsAndWatches_trimmedLog_areServedFromHistory() {
    long start;
    List<Event> live;
    String keepsHistory = "--varve.prune.rules[0].prefix=etcd/";
    try (EtcdNode node = new EtcdNode(directory, SMALL_SEGMENTS, keepsHistory);
        Watches stream = node.client().watches()) {
      EtcdClient etcd = node.client();
      var _ = etcd.put("quiet/key", "");
      start = etcd.put("busy/a", "one") + 1;
      var _ = stream.create(watchOf("busy").setPrevKv(true));
      long lease = etcd.grant(600);
      var _ = etcd.put("busy/a", "two", lease);
      var _ = etcd.put("busy/b", "", lease);
      var _ = etcd.revoke(lease);
      live = stream.events(4);
      trimLog(node, "{\"keepAge\":\"PT0S\"}");
    }
    try (EtcdNode node = new EtcdNode(directory);
        Watches quiet = node.client().watches();
        Watches busy = node.client().watches()) {
      EtcdClient etcd = node.client();
      long first = etcd.put("quiet/key", "first");
      long again = etcd.put("busy/a", "again");

      var _ = quiet.create(watchOf("quiet").setStartRevision(start));
      var _ = busy.create(watchOf("busy").setStartRevision(start).setPrevKv(true));

      assertThat(quiet.events(1)).singleElement().returns(first, EtcdRestartIT::revisionOf);
      List<Event> resumed = busy.events(5);
      assertThat(resumed.subList(0, 4)).isEqualTo(live);
      assertThat(revisionOf(resumed.getLast())).isEqualTo(again);
      assertThat(etcd.range(below("busy").setRevision(start)).getKvs(0).getValue())
          .isEqualTo(bytes("one"));
      assertThat(firstCommitOverHttp(node, "quiet", start)).isEqualTo(first);
      assertThat(firstCommitOverHttp(node, "busy", start)).isEqualTo(revisionOf(live.getFirst()));
    }
  }

  @Test
  void prune_allHistory_removesEndedLeasesAndOnlyUnchangedKeysResume() {
    long start;
    long lease;
    try (EtcdNode node = new EtcdNode(directory, SMALL_SEGMENTS)) {
      EtcdClient etcd = node.client();
      lease = etcd.grant(600);
      start = etcd.put("lock/holder", "", lease) + 1;
      long ended = etcd.grant(600);
      var _ = etcd.put("lock/gone", "", ended);
      var _ = etcd.revoke(ended);
      trimLog(node, "{\"keepAge\":\"PT0S\"}");

      String id = HexFormat.of().toHexDigits(ended);
      try (Snapshot now = node.bean(StoreManager.class).store().snapshot()) {
        assertThat(List.of("l/" + id, "a/" + id + "/lock/gone", "k/lock/gone"))
            .allSatisfy(row -> assertThat(now.history(Key.of("etcd/" + row), 9)).isEmpty());
      }
    }
    try (EtcdNode node = new EtcdNode(directory);
        Watches stream = node.client().watches()) {
      var _ = stream.create(watchOf("lock").setStartRevision(start));
      assertThat(stream.next().getCompactRevision()).isGreaterThan(start);

      long released = node.client().revoke(lease);
      var _ =
          stream.create(
              WatchCreateRequest.newBuilder().setKey(bytes("lock/holder")).setStartRevision(start));
      assertThat(stream.events(1)).singleElement().returns(released, EtcdRestartIT::revisionOf);
    }
  }

  private static long firstCommitOverHttp(EtcdNode node, String folder, long after) {
    try (var client = VarveClient.connect(URI.create("http://127.0.0.1:" + node.httpPort()));
        var events = client.watch(VarveScan.prefix("etcd/k/" + folder)).after(after).open()) {
      while (true) {
        if (events.next() instanceof WatchEvent.Commit commit) {
          return commit.revision();
        }
      }
    }
  }

  private static long revisionOf(Event event) {
    return event.getKv().getModRevision();
  }

  /** Prunes with this request until the log has none of the earlier commits. */
  private static void trimLog(EtcdNode node, String request) {
    long newest = node.client().revision();
    await()
        .atMost(ServerProcess.PATIENCE)
        .until(
            () -> {
              assertThat(node.api().put("/v1/kv/other/key", "x".repeat(100_000)).status())
                  .isLessThan(300);
              node.api().flush();
              assertThat(node.api().post("/v1/admin/prune", request).status()).isEqualTo(200);
              return node.bean(StoreManager.class).store().commitReader().base() >= newest;
            });
  }

  @Test
  void restore_fromCheckpoint_endsStreamsAndCompactsEarlierRevisions() {
    try (EtcdNode node = new EtcdNode(directory);
        Watches before = node.client().watches()) {
      EtcdClient etcd = node.client();
      Api api = node.api();
      long kept = etcd.put("a/key", "kept");
      Api.Response checkpoint = api.post("/v1/admin/checkpoints", "");
      long lostLease = etcd.grant(600);
      long lost = etcd.put("a/key", "lost", lostLease);
      var _ = before.create(watchOf("a"));

      String restore =
          "/v1/admin/checkpoints/" + checkpoint.json().get("id").asString() + "/restore";
      assertThat(api.post(restore, "{\"storeId\":\"" + checkpoint.storeId() + "\"}").status())
          .isEqualTo(200);

      assertThat(before.end()).startsWith("UNAVAILABLE");
      RangeResponse found = etcd.get("a/key");
      assertThat(found.getKvs(0).getValue()).isEqualTo(bytes("kept"));
      assertThat(found.getHeader().getRevision()).isGreaterThan(lost);
      assertThat(etcd.keepAlive(lostLease)).isZero();
      assertThat(errorOf(() -> etcd.range(below("a").setRevision(kept)))).isEqualTo(COMPACTED);
      try (Watches resumed = etcd.watches()) {
        var _ = resumed.create(watchOf("a").setStartRevision(lost + 1));
        assertThat(resumed.next().getCompactRevision()).isGreaterThan(lost + 1);
      }
    }
  }

  @Test
  void import_afterRestart_continuesAboveTheSourceRevision() {
    long source = 5_000_000_000L;
    KeyValue.Builder entry =
        KeyValue.newBuilder()
            .setKey(bytes("a/key"))
            .setVersion(7)
            .setCreateRevision(9)
            .setModRevision(20)
            .setLease(3);
    ImportRequest request =
        ImportRequest.newBuilder()
            .setRevision(source)
            .addLeases(LeaseGrantRequest.newBuilder().setID(3).setTTL(600))
            .addKvs(entry)
            .build();
    long imported;
    try (EtcdNode node = new EtcdNode(directory)) {
      var migration = MigrationGrpc.newBlockingStub(node.client().channel());
      imported = migration.import_(request).getHeader().getRevision();
    }

    try (EtcdNode node = new EtcdNode(directory);
        Watches resumed = node.client().watches()) {
      EtcdClient etcd = node.client();
      assertThat(etcd.get("a/key").getKvsList()).containsExactly(entry.build());
      assertThat(node.api().post("/v1/revert", "{\"prefix\":\"etcd/k/a/\",\"revision\":20}").body())
          .contains("revert to revision " + imported);
      assertThat(etcd.keepAlive(3)).isEqualTo(600);
      var _ = resumed.create(watchOf("a").setStartRevision(source + 1));
      assertThat(resumed.next().getCompactRevision()).isEqualTo(imported);
      assertThat(etcd.put("a/key", ""))
          .isGreaterThan(source)
          .isEqualTo(etcd.get("a/key").getKvs(0).getModRevision());
    }
  }

  @Test
  void server_fullDisk_raisesTheAlarmAndServesWatchesAndRevocations() {
    long lease;
    try (EtcdNode node = new EtcdNode(directory)) {
      lease = node.client().grant(600);
      byte[] value = new byte[1_000_000];
      for (int i = 0; i < 6; i++) {
        new SplittableRandom(i).nextBytes(value);
        var _ = node.client().put("a/" + i, new String(value, StandardCharsets.ISO_8859_1), lease);
      }
    }

    try (EtcdNode node = new EtcdNode(directory, "--varve.disk.max-store-bytes=4MB");
        Watches stream = node.client().watches()) {
      EtcdClient etcd = node.client();
      var maintenance = MaintenanceGrpc.newBlockingStub(etcd.channel());
      await()
          .atMost(ServerProcess.PATIENCE)
          .until(() -> maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsCount() == 1);
      assertThat(errorOf(() -> etcd.put("a/more", "")))
          .isEqualTo("RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded");
      String all = "{\"keepVersions\":1,\"keepAge\":\"PT0S\"}";
      await()
          .atMost(ServerProcess.PATIENCE)
          .until(() -> node.api().post("/v1/admin/prune", all).status() == 200);

      var _ = stream.create(watchOf("a").setStartRevision(etcd.revision()));
      var _ = etcd.revoke(lease);

      assertThat(stream.events(6).getLast().getType()).isEqualTo(Event.EventType.DELETE);
    }
  }

  @Test
  void sizeOfAFullStore_isToldOnlyToCallersWhoMayReadTheStatus() {
    try (EtcdNode node =
        new EtcdNode(
            directory,
            "--varve.disk.max-store-bytes=4MB",
            "--varve.security.mode=token",
            "--varve.security.tokens.team.roles=writer",
            "--varve.security.tokens.team.sha256=" + TokenFixture.sha256("team"),
            "--varve.security.tokens.ops.roles=writer,metrics",
            "--varve.security.tokens.ops.sha256=" + TokenFixture.sha256("ops"))) {
      assertThat(refusedPut(node, "team").toString()).doesNotContainPattern("\\d{4}");
      assertThat(refusedPut(node, "ops").get("limit").asLong()).isEqualTo(4 << 20);
      assertThat(dbSize(node, "team")).isOne();
      assertThat(dbSize(node, "ops")).isGreaterThan(1 << 20);
      assertThat(node.api().get("/actuator/health").body()).doesNotContain("Bytes");
    }
  }

  private static JsonNode refusedPut(EtcdNode node, String token) {
    var random = new SplittableRandom(1);
    byte[] value = new byte[500_000];
    return await()
        .atMost(ServerProcess.PATIENCE)
        .until(
            () -> {
              random.nextBytes(value);
              String path = "/v1/kv/a/" + random.nextInt(1000);
              return node.api().send("PUT", path, value, "Authorization", "Bearer " + token);
            },
            response -> response.status() == 507)
        .json();
  }

  private static long dbSize(EtcdNode node, String token) {
    return MaintenanceGrpc.newBlockingStub(node.client().with("token", token).channel())
        .status(StatusRequest.getDefaultInstance())
        .getDbSize();
  }

  @Test
  void start_mirrorIntoThePrefix_isRefused() {
    String mirror = "--varve.mirrors.m.";
    String[] settings = {mirror + "url=http://127.0.0.1:1", mirror + "prefix=etcd/k/"};

    assertThatThrownBy(() -> new EtcdNode(directory, settings).close())
        .hasStackTraceContaining("The mirror m writes below etcd/k/");
  }

  @Test
  void start_foreignKeysInThePrefix_isRefused() {
    try (EtcdNode node = new EtcdNode(directory, "--varve.etcd.prefix=elsewhere/")) {
      assertThat(node.api().put("/v1/kv/etcd/l/mine", "").status()).isEqualTo(201);
    }

    assertThatThrownBy(() -> new EtcdNode(directory).close())
        .hasStackTraceContaining("The store has keys below etcd/");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--spring.profiles.active=wal-off", "--varve.wal.sync=interval"})
  void start_unsyncedCommits_isRefused(String setting) {
    assertThatThrownBy(() -> new EtcdNode(directory, setting).close())
        .hasStackTraceContaining("The etcd API needs commits that are synced");
  }
}
