package io.varve.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.backpressure.WriteAdmission;
import io.varve.backpressure.WriteRules;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.Key;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.history.RetentionPolicy;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.store.StoreManager;
import io.varve.store.TestSessions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for {@link WriteMonitor} on RocksDB. */
final class WriteMonitorTest {
  private static final int LEVEL_0_STOP = 6;

  @TempDir private Path directory;
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);

  @Test
  void stall_endsThePostponementOfCompaction() {
    RocksDbSettings engine = RocksDbSettings.defaults(directory.resolve("db"));
    try (StoreManager sessions =
        TestSessions.open(
            () -> RocksDbStorageService.open(engine), MvccSettings.defaults(directory))) {
      for (int i = 0; i <= LEVEL_0_STOP; i++) {
        Value value = Value.wrap(new byte[i == 0 ? 8 << 20 : 1], null);
        var _ = StoreCommits.commit(sessions.store(), new Write(Key.of("k"), value));
        var _ = sessions.store().flush();
      }
      var rules = new WriteRules(0, 0, LEVEL_0_STOP - 1, LEVEL_0_STOP, 1L << 34, 1L << 36);
      var monitor =
          new WriteMonitor(
              sessions, new WriteAdmission(), rules, List.of(directory), _ -> {}, System::nanoTime);

      assertThat(monitor.runOnce().verdict().alarm()).isEqualTo(WriteRules.Alarm.STALL);

      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> monitor.runOnce().verdict().alarm() == WriteRules.Alarm.NONE);
    }
  }

  @Test
  void pruneBacklog_throttlesWriters_untilPruneHasCaughtUp() {
    try (StoreManager sessions = openWithoutRoomForHistory()) {
      MvccStore store = sessions.store();
      Write large = new Write(Key.of("k"), Value.wrap(new byte[8 << 20], null));
      for (int i = 0; i < 70; i++) {
        var _ = StoreCommits.commit(store, large);
        var _ = store.flush();
      }
      var admission = new WriteAdmission();
      var rules = new WriteRules(0, 0, 1_000, 2_000, 1L << 34, 1L << 36);
      var monitor =
          new WriteMonitor(
              sessions, admission, rules, List.of(directory), _ -> {}, System::nanoTime);
      clock.advance(Duration.ofMinutes(5));

      assertThat(store.prune(PruneRequest.scheduled(Duration.ZERO)).complete()).isFalse();
      assertThat(monitor.runOnce().verdict().alarm()).isEqualTo(WriteRules.Alarm.STALL);
      awaitThrottled(admission, WriteSet.of(List.of(large)));

      assertThat(store.prune(PruneRequest.scheduled(Duration.ofMinutes(1))).complete()).isTrue();
      assertThat(monitor.runOnce().verdict()).isEqualTo(WriteRules.Verdict.OK);
    }
  }

  private StoreManager openWithoutRoomForHistory() {
    MvccSettings settings =
        MvccSettings.defaults(directory)
            .with(Durability.FLUSH_ONLY)
            .with(new RetentionPolicy(null, null, 1L, null));
    RocksDbSettings engine = RocksDbSettings.defaults(directory.resolve("db"));
    return TestSessions.open(
        (listener, before) ->
            MvccStoreFactory.open(
                RocksDbStorageService.open(engine),
                settings,
                clock,
                StoreId.of(1),
                listener,
                before),
        MvccListener.NONE);
  }

  /** Repeats a write until its thread is seen waiting. */
  private static void awaitThrottled(WriteAdmission admission, WriteSet writes) {
    Runnable repeat =
        () -> {
          while (!Thread.currentThread().isInterrupted()) {
            admission.pace(writes);
          }
        };
    Thread writer = Thread.ofPlatform().start(repeat);
    try {
      await().until(() -> writer.getState() == Thread.State.TIMED_WAITING);
    } finally {
      writer.interrupt();
    }
  }
}
