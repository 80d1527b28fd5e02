package io.varve.mvcc.prune;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Value;
import io.varve.model.history.Cutoff;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.TemporaryKeys;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.expiry.ExpiryTable;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.CountingStorage;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.MeteredIterator;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests for {@link PruneStep}: what it reads, and how it removes more than fits into one step. */
final class PruneStepTest {
  private static final int KEYS = PrunePlan.KEYS_PER_STEP + 100;
  private static final long NEWEST = 1_000_000;

  private int ingestions;
  private final CountingStorage counting = new CountingStorage(InMemoryStorageService.create());
  private final StorageService storage =
      new ForwardingStorageService(counting) {
        @Override
        public SstIngestion ingest(ColumnFamily family) {
          ingestions++;
          return super.ingest(family);
        }
      };
  private final SnapshotRegistry snapshots = new SnapshotRegistry((_, _) -> false);

  /** An open cursor keeps the files that compactions replace, which can fill a small disk. */
  @Test
  void longHistory_isNotReadThroughOneCursor() {
    int valueBytes = 100_000;
    write(keys(2), 1, 50, Value.of("v".repeat(valueBytes)));

    assertThat(prune(keys(2), NEWEST, Long.MAX_VALUE, () -> {}).versions()).isEqualTo(2 * 49);

    assertThat(counting.mostBytes).isLessThan(ForwardCursor.MAX_BYTES + 2L * valueBytes);
  }

  @Test
  void versionsAboveTheCutoff_areNotRead() {
    write(keys(1), 1, 1_000, Value.of("v".repeat(1_000)));

    assertThat(prune(keys(1), 3, Long.MAX_VALUE, () -> {}).versions()).isEqualTo(2);

    assertThat(counting.mostBytes).isLessThan(4_000);
  }

  @ParameterizedTest
  @CsvSource({"1000000000, 1", "1, 2"})
  void removals_shareAFileAsFarAsTheHeapAllows(long maxHeapBytes, int files) {
    write(keys(KEYS), 1, 2, Value.of("v"));

    assertThat(prune(keys(KEYS), NEWEST, maxHeapBytes, () -> {}).keys()).isEqualTo(KEYS);

    assertThat(ingestions).isEqualTo(files);
    assertThat(revisions()).hasSize(KEYS).containsOnly(2L);
  }

  @Test
  void oneKeyWithMoreVersionsThanAStep_isRemovedInParts_itsTombstoneLast() {
    int versions = PrunePlan.VERSIONS_PER_STEP + 100;
    write(keys(1), versions + 1, versions + 1, null);
    write(keys(1), 1, versions, Value.of("v"));
    List<List<Long>> newestLeft = new ArrayList<>();

    PruneRun run =
        prune(keys(1), NEWEST, 1, () -> newestLeft.add(revisions().stream().limit(1).toList()));

    assertThat(run.versions()).isEqualTo(versions + 1);
    assertThat(newestLeft).containsExactly(List.of(versions + 1L), List.of());
  }

  @Test
  void readerThatComesBetweenTwoSteps_keepsItsVersions() {
    write(keys(KEYS), 1, 3, Value.of("v"));

    var _ =
        prune(
            keys(KEYS),
            NEWEST,
            Long.MAX_VALUE,
            once(() -> snapshots.resume(1, KeyRanges.ALL, false)));

    assertThat(revisions()).hasSize(2 * KEYS).containsOnly(1L, 3L);
  }

  @Test
  void keyThatIsPutAndFlushedWhileItsRemovalWaits_keepsItsNewVersion() {
    write(keys(1), 3, 3, null);
    write(keys(KEYS), 1, 2, Value.of("v"));

    var _ = prune(keys(KEYS), 3, Long.MAX_VALUE, once(() -> write(keys(1), 4, 4, Value.of("w"))));

    assertThat(revisions()).hasSize(KEYS).startsWith(4L, 2L);
  }

  /** Writers wait for a flush, and the flush for the step: 20,000 values of 100 KB are 2 GB. */
  @ParameterizedTest
  @CsvSource({"50, 2", "1, 100"})
  void largeValues_endAStepByTheirBytes(int keys, int versions) {
    write(keys(keys), 1, versions, Value.of("v".repeat(1 << 20)));
    AtomicInteger steps = new AtomicInteger();

    PruneRun run = prune(keys(keys), NEWEST, Long.MAX_VALUE, steps::incrementAndGet);

    assertThat(run.versions()).isEqualTo(100 - keys);
    assertThat(steps).hasValueBetween(4, 8);
  }

  @Test
  void valuesLargerThanAStep_areStillRemoved() {
    write(keys(1), 1, 2, Value.of("v".repeat((int) MeteredIterator.MAX_STEP_BYTES)));

    assertThat(prune(keys(1), NEWEST, Long.MAX_VALUE, () -> {}).versions()).isEqualTo(1);
  }

  @Test
  void largeValues_endAPageOfKeysByTheirBytes() {
    write(keys(100), 1, 1, Value.of("v".repeat(1 << 20)));

    PruneStep.KeyPage page = step(Long.MAX_VALUE).firstKeys(KeyRange.ALL);

    assertThat(page.keys()).isEqualTo(keys(30));
    assertThat(page.rest()).isEqualTo(new KeyRange(keys(31).getLast(), null));
  }

  private static Runnable once(Runnable action) {
    AtomicBoolean isDone = new AtomicBoolean();
    return () -> {
      if (!isDone.getAndSet(true)) {
        action.run();
      }
    };
  }

  private PruneStep step(long maxHeapBytes) {
    StoreMeta meta = new StoreMeta(storage);
    return new PruneStep(
        storage,
        new PruneSafePoint(meta.storage(), snapshots, () -> RetentionPolicy.DEFAULTS),
        new ExpiryTable(storage, new ManualClock(0)),
        new GarbageCompactor(storage, () -> 0),
        () -> NEWEST,
        maxHeapBytes,
        _ -> false,
        TemporaryKeys.NONE);
  }

  private PruneRun prune(List<Key> keys, long cutoff, long maxHeapBytes, Runnable yieldPoint) {
    PruneRun run = new PruneRun(Duration.ofHours(1), yieldPoint, () -> 0);
    PruneRule rule = new PruneRule(1, new Cutoff(cutoff, 0));
    ingestions = 0;
    var _ =
        step(maxHeapBytes)
            .run(
                keys,
                new PruneStep.Task(KeyRange.ALL, rule, NEWEST, PruneStep.Count.NONE, false),
                run,
                _ -> {});
    return run;
  }

  private static List<Key> keys(int count) {
    return IntStream.range(0, count).mapToObj(i -> Key.of(Integer.toString(100_000 + i))).toList();
  }

  private void write(List<Key> keys, long first, long last, @Nullable Value value) {
    try (SstIngestion files = storage.ingest(ColumnFamily.VERSIONS)) {
      for (Key key : keys) {
        for (long revision = last; revision >= first; revision--) {
          files.put(VersionedKeyCodec.encode(key, revision), VersionValueCodec.encode(value));
        }
      }
      files.commit();
    }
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
