package io.varve.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.varve.checkpoint.CheckpointOrigin;
import io.varve.embedded.Options;
import io.varve.embedded.Varve;
import io.varve.log.CommitLog;
import io.varve.log.LogReplication;
import io.varve.log.Write;
import io.varve.log.file.DiskLogDirectory;
import io.varve.log.segment.HookedLogs;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.StoreException;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.storage.rocksdb.NoLeaks;
import io.varve.storage.rocksdb.RocksDbSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests for {@link StoreOpener}, beside those of {@link DamageSweepTest}. */
@ExtendWith(NoLeaks.class)
final class StoreOpenerTest {
  private static final Write WRITE = new Write(Key.of("a"), Value.of("1"));

  @TempDir private Path directory;
  private volatile boolean isFull;

  private StoreOpener opener(Durability durability) {
    HookedLogs logs =
        new HookedLogs(
            new DiskLogDirectory(directory.resolve("log")),
            (_, action) -> {
              if (isFull) {
                throw new IOException("No space left on device");
              }
              action.run();
            });
    return new StoreOpener(
        RocksDbSettings.defaults(directory.resolve("db")),
        MvccSettings.defaults(directory).with(durability).with(new CommitLogOptions(logs, 1 << 16)),
        InstantSource.system());
  }

  private StoreOpener opener(Durability durability, LogReplication cluster) {
    StoreOpener alone = opener(durability);
    MvccSettings settings = alone.settings().with(alone.settings().logs().with(cluster));
    return new StoreOpener(alone.engine(), settings, alone.clock());
  }

  @Test
  void fullDisk_servesReads_andTakesWritesOnceThereIsSpace() {
    StoreOpener opener = opener(Durability.SYNC_ON_INTERVAL);
    MvccStore killed = opener.open(MvccListener.NONE, null);
    long revision = StoreCommits.commit(killed, WRITE);
    killed.abandon("The test has ended the process.");
    isFull = true;

    MvccStore reading = opener.open(MvccListener.NONE, null);
    try (reading;
        Snapshot snapshot = reading.snapshot()) {
      assertThat(snapshot.get(WRITE.key())).extracting(Entry::value).isEqualTo(WRITE.value());
      assertThat(reading.stateReason()).contains("too little free space");
      assertThatExceptionOfType(StoreException.class)
          .isThrownBy(() -> opener.open(MvccListener.NONE, null))
          .withMessageContaining("already open");
    }

    try (StoreManager sessions = TestSessions.open(opener::open, MvccListener.NONE)) {
      isFull = false;
      await().until(() -> sessions.state() == StoreState.OPEN);
      assertThat(StoreCommits.commit(sessions.store(), WRITE)).isGreaterThan(revision);
      assertThat(sessions.store().status().revisions().lost())
          .as("what the crash may have taken back")
          .hasSize(1);
    }
  }

  /** Its Raft log is trimmed up to the position, and its own log as well. */
  @Test
  void nodeWhoseManifestHasLostFlushes_isRefused_andKeepsItsSstFiles() throws IOException {
    LogReplication cluster =
        new LogReplication() {
          @Override
          public CommitLog over(CommitLog own) {
            return own;
          }

          @Override
          public long revisionAt(byte[] position) {
            return position[0];
          }
        };
    StoreOpener opener = opener(Durability.SYNC_ON_COMMIT, cluster);
    MvccStore node = opener.open(MvccListener.NONE, null);
    Path database = directory.resolve("db");
    Path manifest = database.resolve(Files.readString(database.resolve("CURRENT")).strip());
    byte[] beforeTheFlush = Files.readAllBytes(manifest);
    assertThat(node.replica().lead()).isTrue();
    for (int i = 0; i < 3; i++) {
      StoreCommits.commit(node, new Write(WRITE.key(), Value.of("x".repeat(40_000))));
    }
    node.flush();
    node.replica().storePosition(new byte[] {3});
    node.prune(PruneRequest.reclaimingSpace(Duration.ofMinutes(1)));
    node.close();
    byte[] whole = Files.readAllBytes(manifest);
    Files.write(manifest, beforeTheFlush);

    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> opener.open(MvccListener.NONE, null))
        .withMessageContaining("MANIFEST");

    Files.write(manifest, whole);
    try (MvccStore mended = opener.open(MvccListener.NONE, null)) {
      assertThat(mended.replica().flushed().value()).isEqualTo(3);
    }
  }

  @Test
  void nodeWithoutItsRaftLog_opensStandaloneOnlyWithLeaveCluster() {
    try (var server = new StoreFixture(directory, InstantSource.system(), List.of())) {
      StoreCommits.commit(server.start(), WRITE);
      StoreId inCluster = server.store().storeId();
      String checkpoint = server.checkpoints().create(CheckpointOrigin.MANUAL).id();
      server.stop();
      try (MvccStore node = opener(Durability.SYNC_ON_COMMIT, own -> own).open(server, null)) {
        node.replica().storePosition(new byte[] {1});
      }

      assertThatExceptionOfType(StoreException.class)
          .isThrownBy(() -> Varve.open(directory, Options.defaults()).close())
          .withMessageContaining("belongs to a node of a cluster");
      assertThatExceptionOfType(StoreException.class)
          .isThrownBy(server::start)
          .withMessageContaining("Set varve.cluster.dir");
      assertThatExceptionOfType(StoreException.class)
          .isThrownBy(() -> server.start("varve.restore=" + checkpoint))
          .withMessageContaining("Set varve.cluster.dir");

      StoreId alone = server.start("varve.recovery.leave-cluster=true").storeId();
      assertThat(alone).isNotEqualTo(inCluster);
      assertThat(server.start("varve.recovery.leave-cluster=true").storeId()).isEqualTo(alone);
      try (Snapshot snapshot = server.start().snapshot()) {
        assertThat(snapshot.get(WRITE.key())).extracting(Entry::value).isEqualTo(WRITE.value());
      }
    }
  }

  @Test
  void fullDisk_neverDropsCommitsThatAreOnlyInTheHeap() {
    StoreOpener opener = opener(Durability.FLUSH_ONLY);
    MvccStore failed = opener.open(MvccListener.NONE, null);
    StoreCommits.commit(failed, WRITE);
    failed.abandon("The test has made it fail.");
    isFull = true;

    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> opener.open(MvccListener.NONE, failed.reopenState()))
        .withMessageContaining("too little free space");
  }
}
