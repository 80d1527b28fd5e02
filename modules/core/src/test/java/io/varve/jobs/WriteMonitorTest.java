package io.varve.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.backpressure.WriteAdmission;
import io.varve.backpressure.WriteRules;
import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.StoreCommits;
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
}
