package io.varve.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.client.admin.BackupInfo;
import io.varve.client.admin.CheckpointInfo;
import io.varve.client.admin.HoldInfo;
import io.varve.client.admin.HotKey;
import io.varve.client.admin.MirrorInfo;
import io.varve.client.admin.NodeStatus;
import io.varve.client.admin.PruneOptions;
import io.varve.client.admin.PruneReport;
import io.varve.client.admin.RestoreReport;
import io.varve.client.admin.TransferListener;
import io.varve.client.admin.VarveAdmin;
import io.varve.client.history.HistoryPoint;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The admin calls against a server of their own, since they prune and replace its store. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class AdminIT {
  private final ServerProcess server;
  private final VarveClient client;
  private final VarveAdmin admin;

  AdminIT(@TempDir Path directory) throws IOException {
    server =
        ServerProcess.start(
            directory,
            "server",
            List.of("-Xmx256m"),
            "--varve.backup.url=file:" + directory.resolve("backup"),
            "--varve.backup.log-interval=200ms",
            "--varve.flush.interval=1d",
            "--varve.prune.interval=1d",
            "--varve.mirrors.settings.url=http://127.0.0.1:1",
            "--varve.mirrors.settings.prefix=settings/");
    client = VarveClient.connect(URI.create("http://127.0.0.1:" + server.port()));
    admin = client.admin();
  }

  @AfterAll
  void stop() {
    client.close();
    server.close();
  }

  @Test
  void statusAndLimits_describeTheNode() {
    PutResult put = client.put("status", "v");
    NodeStatus status = admin.status();
    assertThat(status.state()).isEqualTo("OPEN");
    assertThat(status.storeId()).isEqualTo(put.storeId()).isEqualTo(admin.storeId());
    assertThat(status.revision()).isGreaterThanOrEqualTo(put.revision());
    assertThat(status.keys()).isPositive();
    assertThat(status.keysRevision()).isNotNull();
    assertThat(status.json()).contains("\"uptimeSeconds\":");
    assertThat(admin.limits().keyBytes()).isEqualTo(4096);
    assertThat(admin.limits().valueBytes()).isEqualTo(8 << 20);
    assertThat(admin.cluster().members()).isEmpty();
  }

  @Test
  void flushAndPrune_removeOldVersions() {
    long old = client.put("pruned", "1").revision();
    admin.flush();
    long newest = client.put("pruned", "2").revision();
    assertThat(admin.flush().lastRevision()).isGreaterThanOrEqualTo(newest);

    PruneOptions onlyNewest = PruneOptions.DEFAULT.keeping(1, Duration.ZERO);
    PruneReport counted = admin.prune(onlyNewest.asDryRun());
    assertThat(counted.dryRun()).isTrue();
    assertThat(counted.versions()).isPositive();
    assertThat(admin.prune(PruneOptions.DEFAULT).versions()).isZero();
    assertThat(admin.prune(onlyNewest).prunedToRevision()).isGreaterThan(old);
    assertThat(client.history("pruned").versions()).hasSize(1);
  }

  /** Runs last, since the job continues after the call. */
  @Test
  @Order(Integer.MAX_VALUE)
  void startCompaction_isAccepted() {
    assertThatCode(admin::startCompaction).doesNotThrowAnyException();
  }

  @Test
  void checkpoint_isCreatedVerifiedRestoredAndDeleted() {
    client.put("restored", "before");
    // A restore leaves a checkpoint if the continuous backup does not cover the replaced store yet.
    admin.checkpoints().forEach(earlier -> admin.deleteCheckpoint(earlier.id()));
    CheckpointInfo checkpoint = admin.createCheckpoint();
    assertThat(admin.checkpoints()).containsExactly(checkpoint);
    assertThat(admin.verifyCheckpoint(checkpoint.id()).ok()).isTrue();
    client.put("restored", "after");

    String replaced = admin.storeId();
    RestoreReport restored = admin.restoreCheckpoint(checkpoint.id(), replaced);
    assertThat(restored.revision()).isEqualTo(checkpoint.revision());
    assertThat(restored.storeId()).isEqualTo(admin.storeId());
    assertThat(client.get("restored").map(VarveEntry::text)).contains("before");
    assertThatThrownBy(() -> admin.restoreCheckpoint(checkpoint.id(), replaced))
        .hasMessageStartingWith("412 ");

    admin.deleteCheckpoint(checkpoint.id());
    assertThat(admin.checkpoints())
        .extracting(CheckpointInfo::id)
        .containsExactlyElementsOf(Stream.ofNullable(restored.replacedCheckpoint()).toList());
  }

  @Test
  void backup_isDownloadedAndRestored(@TempDir Path directory) throws IOException {
    client.put("backed-up", "before");
    Path file = directory.resolve("varve.tar");
    try (OutputStream out = Files.newOutputStream(file)) {
      admin.downloadBackup(out, TransferListener.NONE);
    }
    RestoreReport restored = admin.restoreBackup(file, admin.storeId(), TransferListener.NONE);

    assertThat(restored.storeId()).isEqualTo(admin.storeId());
    assertThat(client.get("backed-up").map(VarveEntry::text)).contains("before");
    AtomicLong sent = new AtomicLong();
    assertThatThrownBy(() -> admin.restoreBackup(file, "0", (bytes, _) -> sent.set(bytes)))
        .hasMessageStartingWith("412 ");
    assertThat(sent).hasValue(0);
    for (int length : new int[] {600, 0}) {
      Files.write(file, Arrays.copyOf(Files.readAllBytes(file), length));
      assertThatThrownBy(
              () -> admin.restoreBackup(file, restored.storeId(), (bytes, _) -> sent.set(bytes)))
          .hasMessageStartingWith("409 BACKUP_DAMAGED");
    }
    assertThat(sent).hasValue(600);
  }

  @Test
  void continuousBackup_isListedAndRestoredToAMoment() {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                admin.backups().stores().stream()
                    .anyMatch(store -> store.current() && !store.ranges().isEmpty()));
    String first = admin.storeId();
    long good = client.put("moment", "good").revision();
    client.put("moment", "bad");

    List<BackupInfo.Store> stores = admin.backups().stores();
    RestoreReport restored = admin.restoreTo(HistoryPoint.of(good), null, admin.storeId());
    BackupInfo.Store current =
        stores.stream().filter(BackupInfo.Store::current).findAny().orElseThrow();
    assertThat(current.storeId()).isEqualTo(first);
    assertThat(current.ranges().getFirst().fromRevision()).isLessThan(good);
    assertThat(restored.revision()).isEqualTo(good);
    assertThat(client.get("moment").map(VarveEntry::text)).contains("good");

    HistoryPoint tooEarly = HistoryPoint.of(Instant.parse("2020-01-01T00:00:00Z"));
    assertThatThrownBy(() -> admin.restoreTo(tooEarly, first, restored.storeId()))
        .hasMessageStartingWith("404 BACKUP_NOT_FOUND");
    admin.restoreTo(null, first, restored.storeId());
    assertThat(client.get("moment").map(VarveEntry::text)).contains("bad");
  }

  @Test
  void hold_isCreatedRenewedAndReleased() {
    long revision = client.put("held", "1").revision();
    client.put("held", "2");
    HoldInfo hold = admin.createHold(Duration.ofMinutes(10), revision, "export");
    assertThat(hold.revision()).isEqualTo(revision);
    assertThat(hold.label()).isEqualTo("export");
    HoldInfo renewed = admin.renewHold(hold.id(), Duration.ofHours(2));
    assertThat(renewed.expiresAt()).isAfter(hold.expiresAt());
    assertThat(admin.holds())
        .filteredOn(other -> !"restore".equals(other.label()))
        .containsExactly(renewed);
    admin.releaseHold(hold.id());
    assertThatThrownBy(() -> admin.releaseHold(hold.id()))
        .hasMessageStartingWith("404 HOLD_NOT_FOUND");
  }

  @Test
  void mirror_isPausedResumedAndDetached() {
    admin.pauseMirror("settings");
    awaitMirror("PAUSED");
    admin.resumeMirror("settings");
    awaitMirror("CONNECTING");
    admin.resyncMirror("settings");
    admin.detachMirror("settings");
    assertThat(client.put("settings/a", "writable again").created()).isTrue();
  }

  private void awaitMirror(String state) {
    await()
        .atMost(ServerProcess.PATIENCE)
        .untilAsserted(
            () -> assertThat(admin.mirrors()).extracting(MirrorInfo::state).containsExactly(state));
  }

  @Test
  void hotKeys_nameTheKeyOfAConflict() {
    try (VarveTransaction transaction = client.begin()) {
      assertThat(transaction.get("hot")).isEmpty();
      transaction.put("hot", "second");
      client.put("hot", "first");
      assertThat(transaction.commit()).isInstanceOf(CommitOutcome.Conflicted.class);
    }
    assertThat(admin.hotKeys(5)).extracting(HotKey::key).containsExactly(VarveKey.of("hot"));
  }
}
