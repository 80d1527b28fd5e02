package io.varve.mvcc.prune;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.model.history.Cutoff;
import io.varve.model.history.RangeMap;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.TemporaryKeys;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.expiry.Expiry;
import io.varve.mvcc.expiry.ExpiryTable;
import io.varve.mvcc.index.ChangeIndex;
import io.varve.mvcc.index.FirstKeys;
import io.varve.mvcc.index.IndexReader;
import io.varve.mvcc.read.HeldRevisions;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.MeteredIterator;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The rows of the change index and the steps of prune must be bounded by the bytes of keys. */
final class LongKeysTest {
  private static final int KEY_BYTES = 64 << 10;
  private static final int KEYS_PER_STEP = (int) (MeteredIterator.MAX_HELD_BYTES / KEY_BYTES);
  private static final int KEYS = KEYS_PER_STEP + 10;
  private static final long NEWEST = 1_000;
  private static final PruneRule RULE = new PruneRule(1, new Cutoff(NEWEST, 0));

  private int mostRowsOfAWrite;
  private final StorageService storage =
      new ForwardingStorageService(InMemoryStorageService.create()) {
        @Override
        public void write(StorageBatch rows) {
          mostRowsOfAWrite = Math.max(mostRowsOfAWrite, rows.mutations().size());
          super.write(rows);
        }
      };
  private final SnapshotRegistry snapshots = new SnapshotRegistry((_, _) -> false);
  private final PruneProgress index = new PruneProgress(storage);

  @Test
  void flush_limitsTheSizeOfIndexRows() {
    List<Key> keys = keys(1_000, 1_000);

    flush(keys, 1);

    assertThat(rows(new MetaRow("change/").key())).allMatch(row -> row.length < 12_000);
    var found = new FirstKeys(KeyRange.ALL, false, (_, _) -> false);
    try (IndexReader changes = IndexReader.open(storage)) {
      assertThat(changes.collectNextRun(1, NEWEST, found)).isEqualTo(NEWEST);
    }
    assertThat(found.sorted()).isEqualTo(keys);
  }

  @Test
  void step_endsByTheBytesOfItsRemovals() {
    flush(keys(1, KEY_BYTES), KEYS);
    var task = new PruneStep.Task(KeyRange.ALL, RULE, NEWEST, PruneStep.Count.NONE, false);
    var plan =
        new PrunePlan(
            keys(1, KEY_BYTES),
            PrunePlan.Position.START,
            task,
            new HeldRevisions(List.of()),
            _ -> false,
            TemporaryKeys.NONE);

    assertThat(plan.step(storage)).isTrue();

    assertThat(plan.removals.size()).isBetween(1, KEYS_PER_STEP);
  }

  @Test
  void expiries_areWrittenLoadedAndRemovedInStepsOfBoundedBytes() {
    try (SstIngestion files = storage.ingest(ColumnFamily.VERSIONS)) {
      for (Key key : keys(KEYS, KEY_BYTES)) {
        files.put(
            VersionedKeyCodec.encode(key, 1),
            VersionValueCodec.encode(Value.of("v").expiringAt(1)));
      }
      files.commit();
    }
    var table = new ExpiryTable(storage, InstantSource.fixed(Instant.ofEpochMilli(2)));
    table.rebuildAbove(0);

    assertThat(table.due(KEYS, _ -> true).size()).isEqualTo(KEYS_PER_STEP);

    table.removePruned(
        keys(KEYS, KEY_BYTES).stream().map(key -> new Expiry(1, new Revision(1), key)).toList());

    assertThat(mostRowsOfAWrite).isEqualTo(KEYS_PER_STEP);
    assertThat(table.due(KEYS, _ -> true).size()).isZero();
  }

  @Test
  void firstKeys_areBoundedInBytes() {
    flush(keys(KEYS, KEY_BYTES), 1);

    assertThat(step().firstKeys(KeyRange.ALL).keys().size()).isBetween(1, KEYS_PER_STEP);
  }

  @Test
  void pageOfCandidates_isBoundedInBytes() {
    flush(keys(KEYS, KEY_BYTES), 2);
    var batch = new PruneBatch(index, index.ranges().getFirst(), RULE);
    var run = new PruneRun(Duration.ofHours(1), () -> {}, () -> 0);

    assertThat(batch.evaluateNextPage(step(), run)).isTrue();
    assertThat(run.versions()).isEqualTo(KEYS_PER_STEP / 2);
    assertThat(pendingRows()).isOne();

    assertThat(batch.evaluateNextPage(step(), run)).isFalse();
    assertThat(run.versions()).isEqualTo(KEYS);
    assertThat(pendingRows()).isZero();
  }

  @Test
  void pageOfReleasedKeys_isBoundedInBytes() {
    List<HeldKeyTable.HeldKey> held =
        keys(KEYS, KEY_BYTES).stream().map(key -> new HeldKeyTable.HeldKey(1, key, 2)).toList();
    storage.write(HeldKeyTable.put(new StorageBatch(), held));

    HeldKeyTable.Page page =
        new HeldKeyTable(storage).released(new HeldRevisions(List.of()), _ -> true);

    assertThat(page.keys().size()).isEqualTo(KEYS_PER_STEP);
    assertThat(page.isFull()).isTrue();
  }

  @Test
  void prune_writesHeldKeysInBatchesOfBoundedBytes() {
    List<Key> keys = keys(20, KEY_BYTES);
    flush(keys, 11);
    List<SnapshotRegistry.Lease> leases =
        IntStream.rangeClosed(2, 11)
            .mapToObj(at -> snapshots.resume(at, KeyRanges.ALL, false))
            .toList();
    var pruner = new VersionPruner(storage, index, step());
    var run = new PruneRun(Duration.ofHours(1), () -> {}, () -> 0);

    assertThat(pruner.prune(RangeMap.of(RULE), run)).isTrue();

    assertThat(mostRowsOfAWrite).isLessThan(100);
    assertThat(heldKeys().size()).isEqualTo(200);
    assertThat(run.versions()).isZero();

    leases.forEach(SnapshotRegistry.Lease::close);
    assertThat(pruner.prune(RangeMap.of(RULE), run)).isTrue();

    assertThat(run.versions()).isEqualTo(200);
    assertThat(heldKeys().size()).isZero();
  }

  @Test
  void update_keepsTheRowsOfKeysThatAreHeldAgain() {
    List<HeldKeyTable.HeldKey> held =
        keys(100, KEY_BYTES).stream().map(key -> new HeldKeyTable.HeldKey(1, key, 2)).toList();
    storage.write(HeldKeyTable.put(new StorageBatch(), held));
    var run = new PruneRun(Duration.ofHours(1), () -> {}, () -> 0);
    var update = new HeldKeyTable.Update(storage, held, run);

    held.subList(0, 90).forEach(update::add);
    storage.write(update.finish(new StorageBatch()));

    assertThat(heldKeys().size()).isEqualTo(90);
  }

  @Test
  void deleteOrphans_stepIsBoundedInBytes() {
    long rows = MeteredIterator.MAX_STEP_BYTES / KEY_BYTES + 10;
    for (int i = 0; i < rows; i++) { // as version 0.4.0 wrote them
      storage.write(
          new StorageBatch()
              .put(ColumnFamily.META, PendingFlush.key(0, NEWEST, i), new byte[KEY_BYTES]));
    }

    assertThat(index.deleteOrphans()).isTrue();
    assertThat(pendingRows()).isPositive();

    assertThat(index.deleteOrphans()).isFalse();
    assertThat(pendingRows()).isZero();
  }

  private static List<Key> keys(int count, int bytes) {
    String rest = "k".repeat(bytes - 4);
    return IntStream.range(0, count).mapToObj(i -> Key.of((1_000 + i) + rest)).toList();
  }

  /** Writes and indexes versions from revision 2 on, as a flush does that is not the first. */
  private void flush(List<Key> keys, int versions) {
    var flush = new FlushIndexer.Records(2, NEWEST, NEWEST, 0);
    var indexer =
        new FlushIndexer.Factory(storage, new ChangeIndex(storage), index)
            .begin(RangeMap.of(RULE), 1, flush, () -> {});
    try (SstIngestion files = storage.ingest(ColumnFamily.VERSIONS)) {
      FlushIndexer.Writer entries = indexer.newWriter();
      for (Key key : keys) {
        for (long revision = versions + 1L; revision > 1; revision--) {
          byte[] row = VersionedKeyCodec.encode(key, revision);
          files.put(row, VersionValueCodec.encode(Value.of("v")));
          entries.add(key, revision, false);
          entries.addHistory(revision > versions ? 0 : row.length + 2);
        }
      }
      indexer.finish();
      files.commit();
    }
  }

  private PruneStep step() {
    StoreMeta meta = new StoreMeta(storage);
    return new PruneStep(
        storage,
        new PruneSafePoint(meta.storage(), snapshots, () -> RetentionPolicy.DEFAULTS),
        new ExpiryTable(storage, new ManualClock(0)),
        new GarbageCompactor(storage, () -> 0),
        () -> NEWEST,
        1 << 20,
        _ -> false,
        TemporaryKeys.NONE);
  }

  private List<HeldKeyTable.HeldKey> heldKeys() {
    return new HeldKeyTable(storage).released(new HeldRevisions(List.of()), _ -> true).keys();
  }

  private int pendingRows() {
    return rows(new MetaRow("prune/").key()).size();
  }

  private List<byte[]> rows(byte[] prefix) {
    List<byte[]> values = new ArrayList<>();
    try (StorageIterator rows = storage.iterate(ColumnFamily.META, prefix)) {
      for (rows.seekToFirst(); rows.valid(); rows.next()) {
        values.add(rows.value());
      }
    }
    return values;
  }
}
