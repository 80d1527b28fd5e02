package io.varve.mvcc;

import static io.varve.log.codec.TestCommits.delete;
import static io.varve.log.codec.TestCommits.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreId;
import io.varve.model.api.Durability;
import io.varve.model.history.HistoryEntry;
import io.varve.model.history.Retention;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.SortedRowWriter;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests range deletes in a store. {@code SimulationTest} combines range deletes with other
 * operations.
 */
final class RangeDeleteTest {
  private static final KeyRange JOBS = KeyRange.prefix(Key.of("jobs/"));
  private static final ScanOptions FIRST = new ScanOptions(1, Long.MAX_VALUE, false);

  @TempDir private Path directory;

  /** What to do once, when the files of the next flush are written and not taken in yet. */
  private @Nullable Runnable beforeIngestion;

  private final StorageService storage =
      new ForwardingStorageService(InMemoryStorageService.create()) {
        @Override
        public SstIngestion ingest(ColumnFamily family) {
          return new Interrupted(super.ingest(family));
        }
      };

  /** Files that are taken in after an interruption. */
  private final class Interrupted implements SstIngestion {
    private final SstIngestion files;

    Interrupted(SstIngestion files) {
      this.files = files;
    }

    @Override
    public void commit() {
      Runnable interruption = beforeIngestion;
      if (interruption != null) {
        beforeIngestion = null;
        interruption.run();
      }
      files.commit();
    }

    @Override
    public void put(byte[] key, byte[] value) {
      files.put(key, value);
    }

    @Override
    public void delete(byte[] key) {
      files.delete(key);
    }

    @Override
    public SortedRowWriter rest() {
      return files.rest();
    }

    @Override
    public long bytes() {
      return files.bytes();
    }

    @Override
    public void close() {
      files.close();
    }
  }

  private MvccStore store;

  @BeforeEach
  void open() {
    store =
        MvccStoreFactory.open(
            storage,
            MvccSettings.defaults(directory)
                .with(Durability.SYNC_ON_INTERVAL)
                .with(new Retention(1, Duration.ZERO)),
            () -> Instant.ofEpochMilli(1_700_000_000_000L),
            StoreId.of(1),
            MvccListener.NONE);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private List<String> keys() {
    try (Snapshot newest = store.snapshot()) {
      return newest
          .scan(KeyRange.ALL, new ScanOptions(1_000, Long.MAX_VALUE, false))
          .entries()
          .stream()
          .map(entry -> entry.key().toString())
          .toList();
    }
  }

  @Test
  void deleteRange_keepsPutsOfTheSameCommit() {
    StoreCommits.commit(store, put("jobs/1", "old"), put("jobs/2", "old"), put("other", "v"));
    StoreCommits.deleteRange(store, JOBS, put("jobs/2", "new"));

    assertThat(keys()).containsExactly("jobs/2", "other");
    store.flush();
    assertThat(keys()).containsExactly("jobs/2", "other");
  }

  @Test
  void history_showsARangeDeleteOnlyForKeysThatExisted() {
    StoreCommits.commit(store, put("jobs/1", "v"));
    long deleted = StoreCommits.deleteRange(store, JOBS);
    StoreCommits.deleteRange(store, JOBS, put("jobs/2", "v"));

    for (boolean isFlushed : new boolean[] {false, true}) {
      assertThat(history("jobs/1")).as("flushed: %s", isFlushed).startsWith(deleted);
      assertThat(history("jobs/2")).hasSize(1);
      assertThat(history("jobs/3")).isEmpty();
      store.flush();
    }
  }

  private List<Long> history(String key) {
    try (Snapshot newest = store.snapshot()) {
      return newest.history(Key.of(key), 10).stream()
          .map(HistoryEntry::revision)
          .map(Revision::value)
          .toList();
    }
  }

  /** Whoever reads the past while a flush brings the tombstones must not cache what they end. */
  @Test
  void keyThatIsReadDuringTheFlush_doesNotComeBack() {
    long put = StoreCommits.commit(store, put("jobs/1", "v"));
    store.flush();
    StoreCommits.deleteRange(store, JOBS);
    try (Snapshot past = store.snapshotAt(new Revision(put))) {
      beforeIngestion = () -> assertThat(past.get(Key.of("jobs/1"))).isNotNull();
      store.flush();
      assertThat(beforeIngestion).as("the flush was interrupted").isNull();
      assertThat(past.get(Key.of("jobs/1"))).isNotNull();
    }
    try (Snapshot newest = store.snapshot()) {
      assertThat(newest.get(Key.of("jobs/1"))).isNull();
    }
  }

  /** More keys than a step of a prune or of the flush takes at a time. */
  @Test
  void prune_freesTheSpaceOfAllKeys() {
    List<Write> puts = new ArrayList<>();
    for (int i = 0; i < 45_000; i++) {
      puts.add(put("jobs/" + i, "v"));
    }
    puts.add(put("other", "v"));
    StoreCommits.commit(store, puts.toArray(Write[]::new));
    store.flush();
    StoreCommits.deleteRange(store, JOBS);
    try (Snapshot newest = store.snapshot()) {
      assertThat(newest.scan(JOBS, FIRST).entries()).isEmpty();
    }
    assertThat(store.flush().versions()).as("tombstones").isEqualTo(45_000);
    StoreCommits.commit(store, put("later", "v"));
    store.flush();
    store.prune(new PruneRequest(null, false, Duration.ofMinutes(1)));

    assertThat(rowsOf(JOBS)).isZero();
    assertThat(keys()).containsExactly("later", "other");
  }

  /** It brings no version of a key that was dead, so nobody would look at that key again. */
  @Test
  void prune_removesDeletedKeys_underAnUnflushedRangeDelete() {
    StoreCommits.commit(store, put("jobs/1", "v"));
    StoreCommits.commit(store, delete("jobs/1"));
    store.flush();
    StoreCommits.deleteRange(store, JOBS);
    store.prune(new PruneRequest(null, false, Duration.ofMinutes(1)));

    assertThat(rowsOf(JOBS)).isZero();
  }

  private long rowsOf(KeyRange range) {
    long count = 0;
    try (StorageIterator rows = storage.iterate(ColumnFamily.VERSIONS)) {
      byte[] end = VersionedKeyCodec.upperBound(range);
      for (rows.seek(VersionedKeyCodec.lowerBound(range));
          rows.valid() && Arrays.compareUnsigned(rows.key(), end) < 0;
          rows.next()) {
        count++;
      }
    }
    return count;
  }
}
