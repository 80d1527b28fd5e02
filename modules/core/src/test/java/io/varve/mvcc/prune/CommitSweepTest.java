package io.varve.mvcc.prune;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.MeteredIterator;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageService;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests for {@link CommitSweep}: its steps are bounded by bytes, and each makes progress. */
final class CommitSweepTest {
  private static final int STEP_BYTES = (int) MeteredIterator.MAX_STEP_BYTES;
  private static final long NEWEST = 1_000;

  @Test
  void resume_longKeysEndAStepByTheirBytes() {
    int keyBytes = 64 << 10;
    int keys = (int) MeteredIterator.MAX_HELD_BYTES / keyBytes + 10;

    assertThat(stepsOfAPass(keys, keyBytes, 1)).isEqualTo(stepsOfAPass(keys, 1, 1) + 1);
  }

  @Test
  void resume_getsPastAValueAsLargeAsAStep() {
    assertThat(stepsOfAPass(1, 1, STEP_BYTES)).isEqualTo(stepsOfAPass(1, 1, 1));
  }

  private static int stepsOfAPass(int keys, int keyBytes, int valueBytes) {
    StorageService storage = InMemoryStorageService.create();
    byte[] value = VersionValueCodec.encode(Value.of("v".repeat(valueBytes)));
    try (SstIngestion files = storage.ingest(ColumnFamily.VERSIONS)) {
      for (int i = 0; i < keys; i++) {
        files.put(VersionedKeyCodec.encode(Key.of((1_000 + i) + "k".repeat(keyBytes)), 1), value);
      }
      files.commit();
    }
    var snapshots = new SnapshotRegistry((_, _) -> false);
    var _ = snapshots.raise(SafePoints.NONE.raise(KeyRange.ALL, NEWEST));
    var lost = new LostRevisionTable(storage, new ManualClock(0));
    AtomicInteger steps = new AtomicInteger();
    // The clock ticks when it is read, so a pass without progress runs out of time.
    AtomicLong nanos = new AtomicLong();
    var run = new PruneRun(Duration.ofNanos(100), steps::incrementAndGet, nanos::incrementAndGet);

    assertThat(new CommitSweep(storage, snapshots, lost, List.of()).resume(NEWEST, 0, run))
        .isTrue();
    return steps.get();
  }
}
