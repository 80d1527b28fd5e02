package io.varve.mvcc.gc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.log.Write;
import io.varve.model.Durability;
import io.varve.model.Key;
import io.varve.model.Retention;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.ExpiryTable;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for a prune of more keys than fit into one step. */
final class PruneBatchTest {
  private static final int KEYS = PruneStep.KEYS_PER_STEP + 100;
  private static final Retention RULE = new Retention(1, Duration.ZERO);
  private static final Duration ENOUGH = Duration.ofHours(1);

  @TempDir private Path directory;
  private int ingestions;
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final StorageService storage =
      new ForwardingStorageService(InMemoryStorageService.create()) {
        @Override
        public SstIngestion ingest(ColumnFamily family) {
          ingestions++;
          return super.ingest(family);
        }
      };
  private final SnapshotRegistry snapshots = new SnapshotRegistry((_, _) -> false);
  private final VersionPruner.Counts counts = new VersionPruner.Counts();
  private MvccStore store;
  private long loaded;
  private long overwritten;

  /** Gives each key two versions, the second in commits of a thousand keys. */
  @BeforeEach
  void overwriteEveryKey() {
    MvccSettings settings = MvccSettings.defaults(directory).with(Durability.SYNC_ON_INTERVAL);
    store = MvccStore.open(storage, settings, clock, StoreId.of(1), MvccListener.NONE);
    loaded = put(0, KEYS);
    for (int from = 0; from < KEYS; from += 1_000) {
      overwritten = put(from, Math.min(KEYS, from + 1_000));
    }
    store.flush();
    ingestions = 0;
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void removalsOfSeveralSteps_shareOneFile() {
    VersionPruner pruner = pruner(Long.MAX_VALUE);

    assertThat(prune(pruner, overwritten, () -> {})).isTrue();

    assertThat(counts.keys).as("each key is evaluated once").isEqualTo(KEYS);
    assertThat(ingestions).isOne();
    assertThat(revisions()).hasSize(KEYS).doesNotContain(loaded);
    assertThat(pruner.position()).isEqualTo(overwritten);
  }

  @Test
  void removalsAboveTheHeapLimit_areIngestedInParts() {
    assertThat(prune(pruner(1), overwritten, () -> {})).isTrue();

    assertThat(ingestions).isEqualTo(2);
    assertThat(revisions()).hasSize(KEYS).doesNotContain(loaded);
  }

  @Test
  void runOutOfTime_leavesTheRestOfItsBatchToTheNext() {
    VersionPruner pruner = pruner(Long.MAX_VALUE);
    pruneOneStep(pruner);
    assertThat(revisions()).hasSize(2 * KEYS - PruneStep.KEYS_PER_STEP);
    assertThat(pruner.position()).as("a restart must find the rest").isZero();

    assertThat(prune(pruner, overwritten, () -> {})).isTrue();

    assertThat(counts.keys).isEqualTo(KEYS);
    assertThat(revisions()).hasSize(KEYS).doesNotContain(loaded);
  }

  /** As when the clock is set back. */
  @Test
  void restOfABatch_isNotSpentOnALowerCutoff() {
    VersionPruner pruner = pruner(Long.MAX_VALUE);
    pruneOneStep(pruner);

    assertThat(prune(pruner, loaded, () -> {})).isTrue();
    assertThat(pruner.position()).isEqualTo(loaded);
    assertThat(prune(pruner, overwritten, () -> {})).isTrue();

    assertThat(revisions()).hasSize(KEYS).doesNotContain(loaded);
  }

  @Test
  void failureBetweenSteps_losesNoCandidate() {
    VersionPruner pruner = pruner(Long.MAX_VALUE);
    Runnable fail =
        afterFirstStep(
            () -> {
              throw new IllegalStateException("The store is closing.");
            });
    assertThatThrownBy(() -> prune(pruner, overwritten, fail)).hasMessageContaining("closing");

    assertThat(prune(pruner, overwritten, () -> {})).isTrue();

    assertThat(revisions()).hasSize(KEYS).doesNotContain(loaded);
  }

  @Test
  void keyThatIsPutAndFlushedWhileItsRemovalWaits_keepsItsNewVersion() {
    long deleted = StoreCommits.commit(store, new Write(key(0), null));
    store.flush();
    List<Long> putAgain = new ArrayList<>();
    Runnable flush =
        afterFirstStep(
            () -> {
              putAgain.add(put(0, 1));
              store.flush();
            });

    assertThat(prune(pruner(Long.MAX_VALUE), deleted, flush)).isTrue();

    assertThat(revisions()).hasSize(KEYS).startsWith(putAgain.getFirst()).doesNotContain(deleted);
  }

  private void pruneOneStep(VersionPruner pruner) {
    LongSupplier nanoTime = () -> snapshots.safePoint() == 0 ? 0 : ENOUGH.toNanos();
    PruneRun run =
        new PruneRun(RULE, overwritten, () -> overwritten, false, ENOUGH, () -> {}, nanoTime);
    assertThat(pruner.pruneByLog(run, counts, _ -> {})).isFalse();
  }

  private Runnable afterFirstStep(Runnable action) {
    return () -> {
      if (snapshots.safePoint() > 0) {
        action.run();
      }
    };
  }

  private boolean prune(VersionPruner pruner, long cutoff, Runnable yieldPoint) {
    PruneRun run = new PruneRun(RULE, cutoff, () -> cutoff, false, ENOUGH, yieldPoint, () -> 0);
    return pruner.pruneByLog(run, counts, _ -> {});
  }

  private VersionPruner pruner(long maxHeapBytes) {
    PruneStep step =
        new PruneStep(
            storage,
            new GcSafePoint(new StoreMeta(storage), snapshots),
            new ExpiryTable(storage, clock),
            new GarbageCompactor(storage, () -> 0),
            maxHeapBytes,
            _ -> false);
    return new VersionPruner(storage, StoreCommits.log(store), step);
  }

  private long put(int from, int to) {
    Write[] writes =
        IntStream.range(from, to)
            .mapToObj(i -> new Write(key(i), Value.of("v")))
            .toArray(Write[]::new);
    return StoreCommits.commit(store, writes);
  }

  private static Key key(int number) {
    return Key.of(Integer.toString(100_000 + number));
  }

  /** The revisions of all stored versions, in the order of their rows. */
  private List<Long> revisions() {
    List<Long> revisions = new ArrayList<>();
    try (StorageIterator rows = storage.iterate(ColumnFamily.VERSIONS)) {
      for (rows.seek(VersionedKeyCodec.FIRST_VERSION); rows.valid(); rows.next()) {
        revisions.add(VersionedKeyCodec.revision(rows.key()));
      }
    }
    return revisions;
  }
}
