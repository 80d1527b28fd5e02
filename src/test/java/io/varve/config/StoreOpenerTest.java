package io.varve.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.varve.log.DiskLogDirectory;
import io.varve.log.HookedLogs;
import io.varve.log.Write;
import io.varve.model.Durability;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.StoreException;
import io.varve.model.StoreState;
import io.varve.model.Value;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.Snapshot;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.StoreLogs;
import io.varve.session.StoreSessions;
import io.varve.session.TestSessions;
import io.varve.storage.rocksdb.NoLeaks;
import io.varve.storage.rocksdb.RocksDbSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests for a start on a full disk; {@link DamageSweepTest} has those on a damaged one. */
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
        MvccSettings.defaults(directory).with(durability).with(new StoreLogs(logs, 1 << 16)),
        InstantSource.system());
  }

  @Test
  void fullDisk_servesReads_andTakesWritesOnceThereIsRoom() {
    StoreOpener opener = opener(Durability.SYNC_ON_INTERVAL);
    MvccStore killed = opener.open(MvccListener.NONE, null);
    long revision = StoreCommits.commit(killed, WRITE);
    killed.abandon("The test has ended the process.");
    isFull = true;

    MvccStore reading = opener.open(MvccListener.NONE, null);
    try (reading;
        Snapshot snapshot = reading.snapshot()) {
      assertThat(snapshot.get(WRITE.key())).extracting(Entry::value).isEqualTo(WRITE.value());
      assertThat(reading.stateReason()).contains("no room");
      assertThatExceptionOfType(StoreException.class)
          .isThrownBy(() -> opener.open(MvccListener.NONE, null))
          .withMessageContaining("already open");
    }

    try (StoreSessions sessions = TestSessions.open(opener::open, MvccListener.NONE)) {
      isFull = false;
      await().until(() -> sessions.state() == StoreState.OPEN);
      assertThat(StoreCommits.commit(sessions.store(), WRITE)).isGreaterThan(revision);
      assertThat(sessions.store().status().revisions().lost())
          .as("what the crash may have taken back")
          .hasSize(1);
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
        .isThrownBy(() -> opener.open(MvccListener.NONE, failed.survivors()))
        .withMessageContaining("no room");
  }
}
